package dev.highlander.app.node;

import dev.highlander.controlplane.node.runtime.AddressRange;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * How a node is to run its pods.
 *
 * @param kind what runs the containers
 * @param podRange the addresses of pods that are processes; empty: they share the machine's network
 */
public record RuntimeChoice(RuntimeKind kind, Optional<AddressRange> podRange) {
    /** Without a range for pods. */
    public static RuntimeChoice of(RuntimeKind kind) {
        return new RuntimeChoice(kind, Optional.empty());
    }

    /** The same as arguments of {@code highlander node}. */
    public List<String> arguments() {
        String name = kind.name().toLowerCase(Locale.ROOT);
        return podRange.map(range -> List.of("--runtime", name, PodRangeOption.NAME, range.toString()))
                .orElse(List.of("--runtime", name));
    }
}
