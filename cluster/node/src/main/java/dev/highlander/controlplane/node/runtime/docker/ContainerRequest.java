package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.RestartPolicy;
import com.github.dockerjava.api.model.Volume;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.controlplane.node.runtime.Rights;
import dev.highlander.controlplane.node.runtime.RunAs;
import dev.highlander.controlplane.node.runtime.StartRefused;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Translates a {@link Launch} into Docker's create-container request. */
final class ContainerRequest {
    static final long CPU_PERIOD_MICROS = 100_000;
    /** The CPU shares of one core. */
    private static final long CORE_WEIGHT = 1024;
    private static final int LEAST_WEIGHT = 2;

    private ContainerRequest() {}

    /**
     * Fills in a create command.
     *
     * @param command already has the image
     * @param owner see {@link Labels#OWNER}
     * @param companion the container whose PID namespace to join; empty for none
     * @param ipcMode in Docker's notation
     * @param imageUser the image's user, since Docker takes no group without a user
     */
    static void fill(CreateContainerCmd command, Launch launch, String owner, String companion, String ipcMode,
            String imageUser)
            throws StartRefused {
        command.withName(Labels.name(launch.attempt())).withLabels(Labels.of(owner, launch))
                .withEnv(launch.program().environment().entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue()).toList())
                .withStdinOpen(launch.console().input()).withStdInOnce(launch.console().once())
                .withTty(launch.console().terminal()).withHostConfig(host(launch, companion).withIpcMode(ipcMode));
        // An explicit command also overrides the image's arguments.
        if (!launch.program().command().isEmpty()) {
            command.withEntrypoint(launch.program().command()).withCmd(launch.program().arguments());
        } else if (!launch.program().arguments().isEmpty()) {
            command.withCmd(launch.program().arguments());
        }
        launch.program().workingDirectory().ifPresent(command::withWorkingDir);
        RunAs runAs = launch.runAs();
        if (runAs.uid().isPresent() || runAs.gid().isPresent()) {
            String user = runAs.uid().isPresent() ? Long.toString(runAs.uid().getAsLong()) : imageUser;
            command.withUser(runAs.gid().isPresent() ? user + ":" + runAs.gid().getAsLong() : user);
        }
    }

    private static HostConfig host(Launch launch, String companion) throws StartRefused {
        HostConfig host = HostConfig.newHostConfig()
                .withNetworkMode("container:" + Labels.networkName(launch.attempt().pod()))
                .withRestartPolicy(RestartPolicy.noRestart())
                .withBinds(launch.mounts().stream().map(mount -> new Bind(mount.source().toString(),
                        new Volume(mount.target()), mount.readOnly() ? AccessMode.ro : AccessMode.rw)).toList())
                .withGroupAdd(launch.runAs().groups().stream().map(String::valueOf).toList());
        if (launch.sharing().hostProcesses()) {
            host.withPidMode("host");
        } else if (!companion.isEmpty()) {
            host.withPidMode("container:" + companion);
        } else if (launch.sharing().podProcesses()) {
            host.withPidMode("container:" + Labels.networkName(launch.attempt().pod()));
        }
        if (launch.runAs().noNewPrivileges()) {
            host.withSecurityOpts(List.of("no-new-privileges"));
        }
        limit(host, launch.limits());
        permit(host, launch.rights());
        return host;
    }

    private static void limit(HostConfig host, Limits limits) {
        if (limits.memoryBytes() > 0) {
            // An equal memory+swap limit disables swap, as in Kubernetes.
            host.withMemory(limits.memoryBytes()).withMemorySwap(limits.memoryBytes());
        }
        if (limits.cpuMillis() > 0) {
            host.withCpuPeriod(CPU_PERIOD_MICROS).withCpuQuota(quota(limits));
        }
        host.withCpuShares(shares(limits));
    }

    /** Returns the CFS quota in microseconds; 0 for unlimited. */
    static long quota(Limits limits) {
        return limits.cpuMillis() * CPU_PERIOD_MICROS / 1000;
    }

    /** Returns the CPU shares. */
    static int shares(Limits limits) {
        return (int) Math.max(LEAST_WEIGHT, limits.cpuRequestMillis() * CORE_WEIGHT / 1000);
    }

    private static void permit(HostConfig host, Rights rights) throws StartRefused {
        host.withPrivileged(rights.privileged()).withReadonlyRootfs(rights.readOnlyRoot())
                .withCapAdd(capabilities(rights.added())).withCapDrop(capabilities(rights.dropped()));
    }

    private static Capability[] capabilities(List<String> names) throws StartRefused {
        List<Capability> found = new ArrayList<>();
        for (String name : names) {
            String plain = name.toUpperCase(Locale.ROOT);
            try {
                found.add(Capability.valueOf(plain.startsWith("CAP_") ? plain.substring(4) : plain));
            } catch (IllegalArgumentException e) {
                throw new StartRefused("CreateContainerConfigError", "capability \"" + name + "\" is not known", e);
            }
        }
        return found.toArray(Capability[]::new);
    }
}
