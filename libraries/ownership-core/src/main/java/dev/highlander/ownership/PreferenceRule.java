package dev.highlander.ownership;

import java.time.Duration;

/**
 * Decides when an owner hands its lease over to the preferred holder. {@link PreferenceWatch} does the I/O.
 *
 * <ol>
 * <li>The preferred holder shows that it is running by holding a second lease, the <em>presence</em> lease. A new epoch
 *     of that lease means that it was away in between.
 * <li>The owner hands over once both that presence and its own ownership have lasted for {@link Preference#stay}. So a
 *     preferred holder that keeps restarting causes no hand-over.
 * <li>If the lease returns to this process although the preferred holder is still present, the hand-over has failed,
 *     perhaps because that holder cannot reach its fence. The wait then doubles each time, up to 64 times its
 *     configured length.
 * </ol>
 *
 * <p>Times are nanoseconds of the owner's monotonic clock. Not thread-safe.
 */
final class PreferenceRule {
    private static final int MOST_DOUBLINGS = 6;

    private final String preferred;
    private final long stay;
    private long gainedAt;
    private Epoch life = Epoch.NONE;
    private long lifeSeenAt;
    private int handOvers;

    PreferenceRule(String preferred, Duration stay) {
        this.preferred = preferred;
        this.stay = stay.toNanos();
    }

    /** This process has become the owner. */
    void gained(long now) {
        gainedAt = now;
    }

    /** Returns whether to hand over now, given the current state of the presence lease. */
    boolean yields(Lease presence, long now) {
        HolderId there = presence.holder();
        if (there == null || !there.name().equals(preferred)) {
            // Seen again it begins anew, also if it is the same life: it could not keep its lease.
            lifeSeenAt = now;
            return false;
        }
        if (!presence.epoch().equals(life)) {
            life = presence.epoch();
            lifeSeenAt = now;
            handOvers = 0;
        }
        long since = Math.max(lifeSeenAt, gainedAt);
        if (now - since < stay << Math.min(handOvers, MOST_DOUBLINGS)) {
            return false;
        }
        handOvers++;
        return true;
    }
}
