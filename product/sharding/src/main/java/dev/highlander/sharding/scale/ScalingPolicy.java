package dev.highlander.sharding.scale;

import dev.highlander.resources.shard.ShardConfigSpec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Computes the desired number of workers, with stabilization windows as in Kubernetes' HorizontalPodAutoscaler.
 *
 * <p>Each sample yields a recommendation. If all recommendations within {@code scaleUpStabilization} are above the
 * current number, it scales up to the lowest. If all within {@code scaleDownStabilization} are below, it scales down to
 * the highest. A recommendation targets the midpoint of the thresholds, so that constant load does not cause flapping.
 * A cost policy has its own target, and also removes workers while the load is between the thresholds.
 *
 * <p>Not thread-safe. Consecutive equal recommendations are stored once, to bound memory.
 */
public final class ScalingPolicy {
    private final Deque<Recommendation> recommendations = new ArrayDeque<>();
    private Optional<Long> begin = Optional.empty();

    /** A recommended number of workers, valid from {@code since} until the next recommendation. */
    private record Recommendation(long since, int shards, String reason) {}

    /**
     * Records a sample and decides.
     *
     * @param now the monotonic clock, in nanoseconds
     * @param calm false while keys are moving, when loads are not meaningful
     */
    public ScalingDecision decide(ShardConfigSpec config, Demand demand, boolean calm, long now) {
        int least = config.minShards();
        int most = config.maxShards();
        if (demand.shards() < least || demand.shards() > most) {
            return new ScalingDecision.ScaleTo(Math.clamp(demand.shards(), least, most), "Bounds");
        }
        note(recommendation(config, demand, now), config, now);
        if (!calm) {
            return new ScalingDecision.Hold("keys are changing hands");
        }
        Optional<Recommendation> up = steady(now, config.scaleUpStabilization(), demand.shards(), true);
        Optional<Recommendation> down = steady(now, config.scaleDownStabilization(), demand.shards(), false);
        return up.or(() -> down)
                .<ScalingDecision>map(
                        recommendation -> new ScalingDecision.ScaleTo(recommendation.shards(), recommendation.reason()))
                .orElse(new ScalingDecision.Hold("no change was recommended for a whole stabilization window"));
    }

    /** Whether every sample of a whole {@code scaleDownStabilization} has recommended this number. */
    public boolean confirms(int shards, ShardConfigSpec config, long now) {
        Recommendation latest = recommendations.peekLast();
        return latest != null && latest.shards() == shards
                && now - latest.since() >= config.scaleDownStabilization().toNanos();
    }

    private static Recommendation recommendation(ShardConfigSpec config, Demand demand, long now) {
        double aim = config.costPolicy().map(ShardConfigSpec.CostPolicy::targetLoad)
                .orElse((config.scaleUpThreshold() + config.scaleDownThreshold()) / 2);
        boolean fits = demand.load() <= config.scaleUpThreshold() && demand.load() >= config.scaleDownThreshold();
        int byLoad = demand.replicasFor(enough(demand.ready() * demand.load(), aim));
        // Workers that are still to come are not cancelled while the others are overloaded.
        int forLoad = demand.load() > config.scaleUpThreshold() ? Math.max(byLoad, demand.shards()) : byLoad;
        Recommendation recommendation = new Recommendation(now, fits ? demand.shards() : forLoad, "Load");
        if (config.costPolicy().isPresent() && demand.load() <= config.scaleUpThreshold()
                && byLoad < recommendation.shards()) {
            recommendation = new Recommendation(now, byLoad, "Cost");
        }
        if (config.queueDepthThreshold() > 0
                && demand.queued() > (long) config.queueDepthThreshold() * demand.ready()) {
            // A backlog need not be cleared at once, so at most double the workers.
            int byQueue = demand.replicasFor(
                    Math.min(2 * demand.ready(), enough((double) demand.queued(), config.queueDepthThreshold())));
            recommendation = byQueue > recommendation.shards()
                    ? new Recommendation(now, byQueue, "QueueDepth")
                    : recommendation;
        }
        if (config.metric().isPresent()) {
            // An unknown metric may be what needs the present workers, so it allows more of them but not fewer.
            double value = demand.metric().orElse(Double.NaN);
            int byMetric = Double.isFinite(value)
                    ? demand.replicasFor(enough(value, config.metric().get().target()))
                    : demand.shards();
            recommendation = byMetric > recommendation.shards()
                    ? new Recommendation(now, byMetric, "Metric")
                    : recommendation;
        }
        return new Recommendation(now, Math.clamp(recommendation.shards(), config.minShards(), config.maxShards()),
                recommendation.reason());
    }

    /** Returns the workers needed for a total demand, rounded up with a tolerance for floating-point error. */
    private static int enough(double all, double each) {
        return (int) Math.min(ShardConfigSpec.MOST_SHARDS, Math.max(1, Math.ceil(all / each - 1e-6)));
    }

    private void note(Recommendation recommendation, ShardConfigSpec config, long now) {
        if (begin.isEmpty()) {
            begin = Optional.of(now);
        }
        if (recommendations.isEmpty() || recommendations.getLast().shards() != recommendation.shards()) {
            recommendations.add(recommendation);
        }
        long longest = Math.max(config.scaleUpStabilization().toNanos(), config.scaleDownStabilization().toNanos());
        // Keep the recommendation that was in effect at the start of the window.
        while (recommendations.size() > 1 && now - second().since() >= longest) {
            recommendations.removeFirst();
        }
    }

    private Recommendation second() {
        return recommendations.stream().skip(1).findFirst().orElseThrow();
    }

    /**
     * Returns the most conservative recommendation in the window, if the whole window was observed and all point in the
     * same direction.
     */
    private Optional<Recommendation> steady(long now, Duration window, int present, boolean up) {
        if (begin.isEmpty() || now - begin.get() < window.toNanos()) {
            return Optional.empty();
        }
        Optional<Recommendation> modest = Optional.empty();
        for (var latest = recommendations.descendingIterator(); latest.hasNext();) {
            Recommendation recommendation = latest.next();
            if (up ? recommendation.shards() <= present : recommendation.shards() >= present) {
                return Optional.empty();
            }
            if (modest.isEmpty()
                    || (up
                            ? recommendation.shards() < modest.get().shards()
                            : recommendation.shards() > modest.get().shards())) {
                modest = Optional.of(recommendation);
            }
            if (now - recommendation.since() >= window.toNanos()) {
                break;
            }
        }
        return modest;
    }
}
