package dev.highlander.bench.workloads;

import dev.highlander.bench.api.Home;
import dev.highlander.bench.api.Target;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.server.RunningServer;
import dev.highlander.bench.server.ServerUnderTest;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A new cluster of simulated nodes in another process.
 *
 * @param target the namespace of {@link VariedPods}, in which pods can be created
 */
record SimulatedCluster(RunningServer server, Target target, Path kubeconfig) implements AutoCloseable {
    /** Starts a cluster in a new subdirectory. */
    static SimulatedCluster start(String name, int nodes, List<String> flags, Path parent, TimeSource time)
            throws LoadException, IOException, InterruptedException {
        Path folder = Files.createDirectory(parent.resolve(name));
        RunningServer server = new ServerUnderTest.Simulated(name, flags, nodes, folder).start(time);
        try {
            Target target = new Target(server.endpoint(), VariedPods.NAMESPACE, time, server::processorTime);
            Home.make(target);
            return new SimulatedCluster(server, target, folder.resolve("kubeconfig"));
        } catch (LoadException | InterruptedException e) {
            server.close();
            throw e;
        }
    }

    /** Sends its process a signal, by name. */
    void signal(String name) throws IOException, InterruptedException {
        String pid = Long.toString(server.jvm().orElseThrow().pid());
        if (new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).inheritIO().start().waitFor() != 0) {
            throw new IOException("cannot send SIG" + name + " to the cluster's process " + pid);
        }
    }

    Duration processorTime() {
        return server.processorTime().orElse(Duration.ZERO);
    }

    @Override
    public void close() {
        server.close();
    }
}
