package dev.highlander.controlplane.node.pressure;

import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The hard eviction thresholds.
 *
 * @param limits the minimum available amount per signal: a quantity ({@code 100Mi}) or a percentage ({@code 10%})
 */
public record Thresholds(Map<Signal, String> limits) {
    /** The kubelet's defaults, for a dedicated node. */
    public static final Thresholds OF_A_NODE = parse("memory.available<100Mi,nodefs.available<10%");
    /** The defaults for a workstation, where less than 10% of a large disk is no emergency. */
    public static final Thresholds OF_A_DESKTOP = parse("memory.available<100Mi,nodefs.available<1Gi");
    /** Nothing is evicted for the node's memory or disk. */
    public static final Thresholds NONE = new Thresholds(Map.of());

    private static final String EXPECTED = "expected memory.available<100Mi or nodefs.available<10%, separated by commas";

    public Thresholds {
        limits = Map.copyOf(limits);
    }

    /**
     * Parses the syntax of the kubelet's {@code --eviction-hard}. An empty string disables eviction.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static Thresholds parse(String text) {
        Map<Signal, String> limits = new EnumMap<>(Signal.class);
        for (String one : text.isBlank() ? new String[0] : text.split(",", -1)) {
            int sign = one.indexOf('<');
            String word = sign < 0 ? one : one.substring(0, sign).strip();
            Signal signal = Arrays.stream(Signal.values()).filter(known -> known.word().equals(word)).findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("'" + one + "': " + EXPECTED));
            String limit = one.substring(sign + 1).strip();
            if (bytes(limit, 100).isEmpty()) {
                throw new IllegalArgumentException("'" + one + "': " + EXPECTED);
            }
            limits.put(signal, limit);
        }
        return new Thresholds(limits);
    }

    /** Resolves a quantity or percentage to bytes; empty if it is invalid. */
    private static Optional<Long> bytes(String limit, long total) {
        try {
            if (limit.endsWith("%")) {
                double share = Double.parseDouble(limit.substring(0, limit.length() - 1));
                return share >= 0 && share <= 100 ? Optional.of((long) (total / 100.0 * share)) : Optional.empty();
            }
            long bytes = Quantity.getAmountInBytes(new Quantity(limit)).longValueExact();
            return bytes >= 0 ? Optional.of(bytes) : Optional.empty();
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    /** The threshold in bytes if less than that is left; empty if there is enough. */
    Optional<Long> crossed(Signal signal, Reserve left) {
        return Optional.ofNullable(limits.get(signal)).flatMap(limit -> bytes(limit, left.total()))
                .filter(least -> left.available() < least);
    }

    @Override
    public String toString() {
        return limits.entrySet().stream().map(limit -> limit.getKey().word() + "<" + limit.getValue()).sorted()
                .collect(Collectors.joining(","));
    }
}
