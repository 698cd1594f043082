package dev.highlander.controlplane.node.pressure;

import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * How little may be left before pods are evicted.
 *
 * @param limits for each signal that is looked at: a quantity of bytes ({@code 100Mi}), or a share of all ({@code 10%})
 */
public record Thresholds(Map<Signal, String> limits) {
    /** A kubelet's own, for a machine that is there for its pods. */
    public static final Thresholds OF_A_NODE = parse("memory.available<100Mi,nodefs.available<10%");
    /** For a machine that is there for somebody: a tenth of a large disk is no emergency. */
    public static final Thresholds OF_A_DESKTOP = parse("memory.available<100Mi,nodefs.available<1Gi");

    private static final String EXPECTED = "expected memory.available<100Mi or nodefs.available<10%, separated by commas";

    /** Copies the map. */
    public Thresholds {
        limits = Map.copyOf(limits);
    }

    /**
     * Reads them as a kubelet's {@code --eviction-hard}; an empty text evicts nobody.
     *
     * @throws IllegalArgumentException saying what was expected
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

    /** How many bytes must be left of so many; empty if the text is no limit. */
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
