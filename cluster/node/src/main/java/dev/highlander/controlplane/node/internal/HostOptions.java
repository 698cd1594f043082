package dev.highlander.controlplane.node.internal;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What host programs share with the node's process.
 *
 * @param inherited the variables that they inherit, read at each launch
 * @param printer gets each line of their output, after the workload's name; it must not block
 */
public record HostOptions(Supplier<Map<String, String>> inherited, Optional<Consumer<String>> printer) {
    public static final HostOptions NONE = new HostOptions(Map::of, Optional.empty());
}
