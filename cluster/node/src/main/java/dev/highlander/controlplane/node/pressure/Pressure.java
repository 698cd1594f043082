package dev.highlander.controlplane.node.pressure;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Under what pressure a node is: what it was last seen to lack, and what it says of itself.
 *
 * <p>The condition outlasts the lack by five minutes: otherwise the scheduler would at once send the next pod that is evicted.
 *
 * @param lacking what is missing now, with the threshold in bytes
 * @param left what was left when it was looked
 * @param seen when each was last missing
 */
public record Pressure(Map<Signal, Long> lacking, Map<Signal, Reserve> left, Map<Signal, Instant> seen) {
    /** Nothing has been looked at yet. */
    public static final Pressure NONE = new Pressure(Map.of(), Map.of(), Map.of());
    /** A kubelet's {@code evictionPressureTransitionPeriod}. */
    private static final Duration LASTING = Duration.ofMinutes(5);

    /** Copies the maps. */
    public Pressure {
        lacking = Map.copyOf(lacking);
        left = Map.copyOf(left);
        seen = Map.copyOf(seen);
    }

    /** What follows from another look. */
    public Pressure next(Thresholds thresholds, Map<Signal, Reserve> now, Instant at) {
        Map<Signal, Long> missing = new EnumMap<>(Signal.class);
        Map<Signal, Instant> last = new EnumMap<>(Signal.class);
        seen.forEach((signal, time) -> {
            if (Duration.between(time, at).compareTo(LASTING) < 0) {
                last.put(signal, time);
            }
        });
        now.forEach((signal, reserve) -> thresholds.crossed(signal, reserve).ifPresent(least -> {
            missing.put(signal, least);
            last.put(signal, at);
        }));
        return new Pressure(missing, now, last);
    }

    /** What the node's conditions tell. */
    public Set<Signal> told() {
        return seen.isEmpty() ? EnumSet.noneOf(Signal.class) : EnumSet.copyOf(seen.keySet());
    }

    /** For what a pod must go now; memory first, as it can bring the machine down. */
    public Optional<Signal> urgent() {
        return lacking.keySet().stream().min(Comparator.naturalOrder());
    }
}
