package dev.highlander.controlplane.node.runtime.internal;

import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.host.HostProgram;
import java.util.Optional;

/**
 * The two containers that the guard adds to a host program with {@code failover}. Where a server has one process for all
 * agents, they need no namespaces, mounts or cgroups, and are launched as host programs. The pod's spec does not show that.
 */
public final class GuardContainers {
    private GuardContainers() {}

    public static Launch onHost(Launch launch) {
        return new Launch(launch.attempt(), launch.streak(), launch.podName(), launch.labels(), launch.program(),
                launch.mounts(), launch.runAs(), launch.rights(), launch.limits(), launch.sharing(), launch.console(),
                Optional.of(new HostProgram(HostProgram.Mode.PROCESS, "", "")));
    }

    /** Whether {@link #onHost} has made this launch of the container with that name. */
    public static boolean isOnHost(Launch launch, String name) {
        return launch.isPlainProcess() && launch.attempt().container().equals(name);
    }
}
