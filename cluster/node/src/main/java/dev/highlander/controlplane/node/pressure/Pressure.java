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
 * A node's memory and disk pressure.
 *
 * <p>A pressure condition outlasts the shortage by five minutes, so that the scheduler does not immediately place
 * another pod that would be evicted.
 *
 * @param lacking the signals that are below their threshold now, with that threshold in bytes
 * @param left the last measurements
 * @param seen when each signal was last below its threshold
 */
public record Pressure(Map<Signal, Long> lacking, Map<Signal, Reserve> left, Map<Signal, Instant> seen) {
    /** The state before the first measurement. */
    public static final Pressure NONE = new Pressure(Map.of(), Map.of(), Map.of());
    /** A kubelet's {@code evictionPressureTransitionPeriod}. */
    private static final Duration TRANSITION_PERIOD = Duration.ofMinutes(5);

    public Pressure {
        lacking = Map.copyOf(lacking);
        left = Map.copyOf(left);
        seen = Map.copyOf(seen);
    }

    /** Returns the state after a new measurement. */
    public Pressure next(Thresholds thresholds, Map<Signal, Reserve> now, Instant at) {
        Map<Signal, Long> missing = new EnumMap<>(Signal.class);
        Map<Signal, Instant> last = new EnumMap<>(Signal.class);
        seen.forEach((signal, time) -> {
            if (Duration.between(time, at).compareTo(TRANSITION_PERIOD) < 0) {
                last.put(signal, time);
            }
        });
        now.forEach((signal, reserve) -> thresholds.crossed(signal, reserve).ifPresent(least -> {
            missing.put(signal, least);
            last.put(signal, at);
        }));
        return new Pressure(missing, now, last);
    }

    /** Returns the signals whose Node condition is true. */
    public Set<Signal> told() {
        return seen.isEmpty() ? EnumSet.noneOf(Signal.class) : EnumSet.copyOf(seen.keySet());
    }

    /** Returns the signal to evict for now. Memory comes first, because running out can bring the machine down. */
    public Optional<Signal> urgent() {
        return lacking.keySet().stream().min(Comparator.naturalOrder());
    }
}
