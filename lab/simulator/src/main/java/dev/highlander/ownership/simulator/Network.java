package dev.highlander.ownership.simulator;

/**
 * A simulated network that drops, duplicates, delays and reorders messages.
 *
 * <p>Its fault rates can change during a schedule. A cut link drops all messages in one direction.
 */
final class Network {
    private final World world;
    private Conditions conditions = Conditions.HEALTHY;

    Network(World world) {
        this.world = world;
    }

    /**
     * The network's fault rates and delays.
     *
     * @param loss the probability that a message is dropped
     * @param doubling the probability that it is duplicated
     * @param lateness the probability that it is delayed beyond the usual maximum
     * @param usual the usual maximum delay, in nanoseconds
     * @param latest the maximum delay of a late message, in nanoseconds
     */
    record Conditions(double loss, double doubling, double lateness, long usual, long latest) {
        /** Nothing is lost or late. */
        static final Conditions HEALTHY = new Conditions(0, 0, 0, 5_000_000, 5_000_000);
    }

    void change(Conditions next) {
        conditions = next;
    }

    Conditions conditions() {
        return conditions;
    }

    /**
     * Sends a message.
     *
     * @param incarnation the receiver's incarnation, or {@link Machine#ANY}
     * @param arrival runs on the receiver when the message arrives
     */
    void send(Link link, Machine receiver, int incarnation, Runnable arrival) {
        if (link.isCut(world.now()) || world.chance(conditions.loss)) {
            world.count(Occurrence.MESSAGES_LOST);
            return;
        }
        world.schedule(world.now() + delay() + link.extra(world), receiver, incarnation, arrival);
        if (world.chance(conditions.doubling)) {
            world.count(Occurrence.MESSAGES_DOUBLED);
            world.schedule(world.now() + delay() + link.extra(world), receiver, incarnation, arrival);
        }
    }

    /** Sends a message along a route of several links. */
    void send(Machine receiver, int incarnation, Runnable arrival, Link... route) {
        long extra = 0;
        for (Link link : route) {
            if (link.isCut(world.now())) {
                world.count(Occurrence.MESSAGES_LOST);
                return;
            }
            extra += link.extra(world);
        }
        Link whole = new Link();
        if (extra > 0) {
            whole.slow(Long.MAX_VALUE, extra);
        }
        send(whole, receiver, incarnation, arrival);
    }

    private long delay() {
        if (world.chance(conditions.lateness)) {
            world.count(Occurrence.MESSAGES_LATE);
            return world.logUniform(conditions.usual, conditions.latest);
        }
        return world.between(50_000, conditions.usual);
    }

    /** One direction between two machines. */
    static final class Link {
        private long cutUntil;
        private long slowUntil;
        private long slowness;

        boolean isCut(long now) {
            return now < cutUntil;
        }

        void cut(long until) {
            cutUntil = Math.max(cutUntil, until);
        }

        /** Delays messages by up to {@code extra}, until the given time. */
        void slow(long until, long extra) {
            slowUntil = until;
            slowness = extra;
        }

        long extra(World world) {
            return world.now() < slowUntil ? world.between(slowness / 2, slowness) : 0;
        }

        void heal() {
            cutUntil = 0;
            slowUntil = 0;
        }
    }
}
