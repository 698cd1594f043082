package dev.highlander.bench.server;

import dev.highlander.bench.election.server.TemporaryFolder;
import dev.highlander.bench.load.Endpoint;
import dev.highlander.bench.load.LoadException;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The kinds of API servers that a benchmark can start or connect to. */
public sealed interface ServerUnderTest {
    /** Its name in the report. */
    String name();

    /**
     * Starts or connects to the server, and waits until it is ready.
     *
     * @throws LoadException if it does not become ready
     */
    RunningServer start(TimeSource time) throws LoadException, IOException, InterruptedException;

    /**
     * Highlander's standalone API server.
     *
     * @param flags its JVM flags
     */
    record Ours(List<String> flags) implements ServerUnderTest {
        private static final String MAIN = "dev.highlander.app.Main";

        public Ours {
            flags = List.copyOf(flags);
        }

        @Override
        public String name() {
            return "ours";
        }

        @Override
        public RunningServer start(TimeSource time) throws LoadException, IOException, InterruptedException {
            TemporaryFolder temporary = TemporaryFolder.make("highlander-bench-ours-");
            Path folder = temporary.path();
            return ChildServer.start(new ChildServer.Command(name(), flags, MAIN,
                    List.of("apiserver", "--data-dir", folder.toString(), "--api-port", "0"), temporary), time);
        }
    }

    /**
     * {@code highlander up} without workloads: the API server, scheduler, controllers and a node in one process.
     *
     * @param flags its JVM flags
     */
    record Whole(List<String> flags) implements ServerUnderTest {
        public Whole {
            flags = List.copyOf(flags);
        }

        @Override
        public String name() {
            return "up";
        }

        @Override
        public RunningServer start(TimeSource time) throws LoadException, IOException, InterruptedException {
            TemporaryFolder temporary = TemporaryFolder.make("highlander-bench-up-");
            Path folder = temporary.path();
            Path config = Files.writeString(folder.resolve("config.yaml"), "workloads:\n  processes: []\n");
            return ChildServer.start(new ChildServer.Command(name(), flags, Ours.MAIN, List.of("up", "--data-dir",
                    folder.toString(), "--port", "0", "--api-port", "0", "--config", config.toString()), temporary),
                    time);
        }
    }

    /**
     * A cluster with simulated nodes. Its data directory is kept, so that it can be restarted.
     *
     * @param name its name in messages
     * @param flags its JVM flags
     * @param nodes the number of nodes
     * @param folder its data directory
     */
    record Simulated(String name, List<String> flags, int nodes, Path folder) implements ServerUnderTest {
        public Simulated {
            flags = List.copyOf(flags);
        }

        @Override
        public RunningServer start(TimeSource time) throws LoadException, IOException, InterruptedException {
            Path config = Files.writeString(folder.resolve("config.yaml"), "workloads:\n  processes: []\n");
            // The previous run's kubeconfig has an outdated port.
            Files.deleteIfExists(folder.resolve("kubeconfig"));
            return ChildServer.start(new ChildServer.Command(name, flags, Ours.MAIN,
                    List.of("up", "--data-dir", folder.toString(), "--port", "0", "--api-port", "0", "--config",
                            config.toString(), "--simulated-nodes", Integer.toString(nodes)),
                    folder, Optional.empty()), time);
        }
    }

    /**
     * The minimal baseline, {@link dev.highlander.bench.bare.BareServer}.
     *
     * @param flags its JVM flags
     */
    record Bare(List<String> flags) implements ServerUnderTest {
        private static final String MAIN = "dev.highlander.bench.bare.BareServer";

        public Bare {
            flags = List.copyOf(flags);
        }

        @Override
        public String name() {
            return "bare";
        }

        @Override
        public RunningServer start(TimeSource time) throws LoadException, IOException, InterruptedException {
            TemporaryFolder temporary = TemporaryFolder.make("highlander-bench-bare-");
            Path folder = temporary.path();
            return ChildServer.start(
                    new ChildServer.Command(name(), flags, MAIN, List.of(folder.toString(), "0"), temporary),
                    time);
        }
    }

    /**
     * An API server that is already running.
     *
     * @param name its name in the report
     * @param endpoint its address and credentials
     */
    record External(String name, Endpoint endpoint) implements ServerUnderTest {
        @Override
        public RunningServer start(TimeSource time) throws LoadException, InterruptedException {
            Readiness.await(endpoint, time, () -> true);
            return new ExternalServer(endpoint);
        }
    }
}
