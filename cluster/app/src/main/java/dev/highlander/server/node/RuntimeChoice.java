package dev.highlander.server.node;

import dev.highlander.controlplane.node.internal.HostOptions;
import dev.highlander.controlplane.node.internal.LogRetention;
import dev.highlander.controlplane.node.runtime.AddressRange;
import dev.highlander.host.ProgramLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A node's container runtime and its settings.
 *
 * @param podRange the pod CIDR of the process runtime; empty for the host network
 * @param logs the limits for the logs of host programs
 * @param host what host programs share with this process
 */
public record RuntimeChoice(RuntimeKind kind, Optional<AddressRange> podRange, LogRetention logs, HostOptions host) {
    /** With host programs that share nothing. */
    public RuntimeChoice(RuntimeKind kind, Optional<AddressRange> podRange, LogRetention logs) {
        this(kind, podRange, logs, HostOptions.NONE);
    }

    /** With the default limits for logs. */
    public RuntimeChoice(RuntimeKind kind, Optional<AddressRange> podRange) {
        this(kind, podRange, LogRetention.DEFAULT);
    }

    /** Returns a choice without a pod CIDR. */
    public static RuntimeChoice of(RuntimeKind kind) {
        return new RuntimeChoice(kind, Optional.empty());
    }

    /** The equivalent arguments of {@code highlander node}. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>(List.of("--runtime", kind.name().toLowerCase(Locale.ROOT)));
        podRange.ifPresent(range -> arguments.addAll(List.of(PodRangeOption.NAME, range.toString())));
        ProgramLimits limits = host.limits();
        if (!limits.equals(ProgramLimits.DEFAULT)) {
            arguments.addAll(List.of(ProgramLimits.PROGRAMS_OPTION, Integer.toString(limits.programs()),
                    ProgramLimits.FAILOVER_OPTION, Integer.toString(limits.failover())));
        }
        return List.copyOf(arguments);
    }
}
