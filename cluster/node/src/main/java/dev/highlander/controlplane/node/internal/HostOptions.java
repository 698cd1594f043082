package dev.highlander.controlplane.node.internal;

import dev.highlander.host.ProgramLimits;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What host programs share with the node's process, and how many it runs.
 *
 * @param inherited the variables that they inherit, read at each launch
 * @param printer gets each line of their output, after the workload's name; it must not block
 * @param refusesImages whether a pod with an image waits, instead of running its command on this machine
 */
public record HostOptions(Supplier<Map<String, String>> inherited, Optional<Consumer<String>> printer,
        ProgramLimits limits, boolean refusesImages) {
    public static final HostOptions NONE = within(ProgramLimits.DEFAULT);

    /** For programs that share nothing. */
    public static HostOptions within(ProgramLimits limits) {
        return new HostOptions(Map::of, Optional.empty(), limits, false);
    }

    /** The same options for a runtime that refuses images. */
    public HostOptions refusingImages() {
        return new HostOptions(inherited, printer, limits, true);
    }
}
