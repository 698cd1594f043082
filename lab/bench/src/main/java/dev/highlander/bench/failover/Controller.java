package dev.highlander.bench.failover;

import dev.highlander.bench.election.Child;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The run's only Highlander controller. It runs as a process next to the control plane, so node faults do not affect
 * it. Its tenant is the namespace's name, so it does not conflict with other controllers in the cluster.
 */
final class Controller implements AutoCloseable {
    private final List<String> line;
    private final Path log;
    private Child process;

    Controller(Path kubeconfig, Path config, String namespace, Path log) throws IOException {
        this.line = Processes.highlander(List.of("controller", "--kubeconfig", kubeconfig.toString(), "--config",
                config.toString(), "--storage-type", "lease", "--namespace", namespace, "--tenant", namespace, "--port",
                "0", "--log-level",
                "info"));
        this.log = log;
        this.process = Child.start("controller", line, log);
    }

    Undo kill() {
        process.close();
        return () -> process = Child.start("controller", line, log);
    }

    Optional<Double> residentMebibytes() {
        return Processes.residentMebibytes(process.pid());
    }

    @Override
    public void close() {
        process.close();
    }
}
