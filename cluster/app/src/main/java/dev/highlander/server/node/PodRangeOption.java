package dev.highlander.server.node;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.controlplane.node.runtime.AddressRange;
import dev.highlander.controlplane.node.runtime.process.ProcessRuntime;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that gives pods of the process runtime their own network namespaces. */
public final class PodRangeOption {
    /** The same name as the kubelet's flag. */
    public static final String NAME = "--pod-cidr";

    @Option(names = NAME, paramLabel = "RANGE", description = "Give each pod of the process runtime its own network namespace, with an address in this CIDR, such as 10.244.0.0/16. Needs root. Default: pods share the host's network.")
    @Nullable
    String range;

    /** For picocli. */
    public PodRangeOption() {}

    /**
     * Combines the runtime with the pod CIDR, if one was given.
     *
     * @throws UserError if the CIDR is invalid or in use, or the runtime or the host does not support it
     */
    public RuntimeChoice choose(RuntimeKind kind, ServiceRange services) throws InterruptedException {
        if (kind.runsProcesses()) {
            // Before anything starts: with --nodes the runtime is opened in other processes.
            OperatingSystem.current().requireProcessRuntime();
        }
        if (range == null) {
            return RuntimeChoice.of(kind);
        }
        try {
            AddressRange pods = AddressRange.parse(range);
            if (pods.overlaps(services.addresses())) {
                throw new UserError(NAME + " " + range + ": expected a range apart from that of services, " + services);
            }
            if (!kind.runsProcesses()) {
                throw new UserError(NAME + " " + range
                        + ": expected --runtime process or host with it; other runtimes choose addresses themselves");
            }
            ProcessRuntime.check(pods);
            return new RuntimeChoice(kind, Optional.of(pods));
        } catch (IllegalArgumentException e) {
            throw new UserError(NAME + " " + e.getMessage());
        } catch (IOException e) {
            throw new UserError(NAME + " " + range + ": " + e.getMessage());
        }
    }
}
