package dev.highlander.sharding.scale;

import dev.highlander.resources.shard.ShardConfigSpec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Says how many workers there are to be, so that it does not waver.
 *
 * <p>Each moment gives a wish. Workers are added when all wishes of the last {@code scaleUpStabilization} are for more, by the smallest of them; some are
 * removed when all of the last {@code scaleDownStabilization} are for fewer, down to the greatest. That is how Kubernetes' HorizontalPodAutoscaler
 * stabilizes. A wish aims at the middle between the thresholds, so that a load that stays the same never asks for the way back. A cost
 * policy aims at its own target, and also removes workers while the load is between the thresholds.
 *
 * <p>Not for several threads. Bounded: wishes that say the same as the one before are not kept.
 */
public final class ScalingPolicy {
    private final Deque<Wish> wishes = new ArrayDeque<>();
    private Optional<Long> begin = Optional.empty();

    /** Wanted from then on until the next one, or the present. */
    private record Wish(long since, int shards, String reason) {}

    /**
     * Notes what is asked for now, and decides.
     *
     * @param now the monotonic clock, in nanoseconds
     * @param calm whether no keys are changing hands: their loads say nothing yet
     */
    public ScalingDecision decide(ShardConfigSpec config, Demand demand, boolean calm, long now) {
        int least = config.minShards();
        int most = config.maxShards();
        if (demand.shards() < least || demand.shards() > most) {
            return new ScalingDecision.ScaleTo(Math.clamp(demand.shards(), least, most), "Bounds");
        }
        note(wish(config, demand, now), config, now);
        if (!calm) {
            return new ScalingDecision.Hold("keys are changing hands");
        }
        Optional<Wish> up = steady(now, config.scaleUpStabilization(), demand.shards(), true);
        Optional<Wish> down = steady(now, config.scaleDownStabilization(), demand.shards(), false);
        return up.or(() -> down)
                .<ScalingDecision>map(wish -> new ScalingDecision.ScaleTo(wish.shards(), wish.reason()))
                .orElse(new ScalingDecision.Hold("nothing has asked for another number for long enough"));
    }

    private static Wish wish(ShardConfigSpec config, Demand demand, long now) {
        double aim = config.costPolicy().map(ShardConfigSpec.CostPolicy::targetLoad)
                .orElse((config.scaleUpThreshold() + config.scaleDownThreshold()) / 2);
        boolean fits = demand.load() <= config.scaleUpThreshold() && demand.load() >= config.scaleDownThreshold();
        int byLoad = demand.replicasFor(enough(demand.ready() * demand.load(), aim));
        // Workers that are still to come are not cancelled while the others are overloaded.
        int forLoad = demand.load() > config.scaleUpThreshold() ? Math.max(byLoad, demand.shards()) : byLoad;
        Wish wish = new Wish(now, fits ? demand.shards() : forLoad, "Load");
        if (config.costPolicy().isPresent() && demand.load() <= config.scaleUpThreshold() && byLoad < wish.shards()) {
            wish = new Wish(now, byLoad, "Cost");
        }
        if (config.queueDepthThreshold() > 0
                && demand.queued() > (long) config.queueDepthThreshold() * demand.ready()) {
            // What waits need not be worked off at once: at most twice as many.
            int byQueue = demand.replicasFor(
                    Math.min(2 * demand.ready(), enough((double) demand.queued(), config.queueDepthThreshold())));
            wish = byQueue > wish.shards() ? new Wish(now, byQueue, "QueueDepth") : wish;
        }
        if (config.metric().isPresent()) {
            // An unknown metric may be what needs the present workers, so it allows more of them but not fewer.
            double value = demand.metric().orElse(Double.NaN);
            int byMetric = Double.isFinite(value)
                    ? demand.replicasFor(enough(value, config.metric().get().target()))
                    : demand.shards();
            wish = byMetric > wish.shards() ? new Wish(now, byMetric, "Metric") : wish;
        }
        return new Wish(now, Math.clamp(wish.shards(), config.minShards(), config.maxShards()), wish.reason());
    }

    /** How many are enough for so much, if each takes a part; a hair less than a whole one does not count. */
    private static int enough(double all, double each) {
        return (int) Math.min(ShardConfigSpec.MOST_SHARDS, Math.max(1, Math.ceil(all / each - 1e-6)));
    }

    private void note(Wish wish, ShardConfigSpec config, long now) {
        if (begin.isEmpty()) {
            begin = Optional.of(now);
        }
        if (wishes.isEmpty() || wishes.getLast().shards() != wish.shards()) {
            wishes.add(wish);
        }
        long longest = Math.max(config.scaleUpStabilization().toNanos(), config.scaleDownStabilization().toNanos());
        // The first one that is kept began before the window and reaches into it.
        while (wishes.size() > 1 && now - second().since() >= longest) {
            wishes.removeFirst();
        }
    }

    private Wish second() {
        return wishes.stream().skip(1).findFirst().orElseThrow();
    }

    /** The most modest wish of the window, if all of it was watched and all wishes go the same way. */
    private Optional<Wish> steady(long now, Duration window, int present, boolean up) {
        if (begin.isEmpty() || now - begin.get() < window.toNanos()) {
            return Optional.empty();
        }
        Optional<Wish> modest = Optional.empty();
        for (var latest = wishes.descendingIterator(); latest.hasNext();) {
            Wish wish = latest.next();
            if (up ? wish.shards() <= present : wish.shards() >= present) {
                return Optional.empty();
            }
            if (modest.isEmpty()
                    || (up ? wish.shards() < modest.get().shards() : wish.shards() > modest.get().shards())) {
                modest = Optional.of(wish);
            }
            if (now - wish.since() >= window.toNanos()) {
                break;
            }
        }
        return modest;
    }
}
