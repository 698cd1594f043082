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

/** A server that can be measured. */
public sealed interface ServerUnderTest {
    /** What it is called in the report. */
    String name();

    /**
     * Starts it, or finds it where it is, and waits until it is ready.
     *
     * @throws LoadException if it does not become ready
     */
    RunningServer start(TimeSource time) throws LoadException, IOException, InterruptedException;

    /**
     * Our API server by itself.
     *
     * @param flags of its JVM
     */
    record Ours(List<String> flags) implements ServerUnderTest {
        private static final String MAIN = "dev.highlander.app.Main";

        /** Copies the list. */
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
     * Our API server as {@code up} has it, with scheduler, controllers and a node in its process, but without workloads.
     *
     * @param flags of its JVM
     */
    record Whole(List<String> flags) implements ServerUnderTest {
        /** Copies the list. */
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
     * A cluster with simulated nodes, in a folder that outlives it, so that another one can go on from there.
     *
     * @param name what it is called in messages
     * @param flags of its JVM
     * @param nodes how many
     * @param folder where it keeps everything
     */
    record Simulated(String name, List<String> flags, int nodes, Path folder) implements ServerUnderTest {
        /** Copies the list. */
        public Simulated {
            flags = List.copyOf(flags);
        }

        @Override
        public RunningServer start(TimeSource time) throws LoadException, IOException, InterruptedException {
            Path config = Files.writeString(folder.resolve("config.yaml"), "workloads:\n  processes: []\n");
            // The one before said where it was, which is no longer true.
            Files.deleteIfExists(folder.resolve("kubeconfig"));
            return ChildServer.start(new ChildServer.Command(name, flags, Ours.MAIN,
                    List.of("up", "--data-dir", folder.toString(), "--port", "0", "--api-port", "0", "--config",
                            config.toString(), "--simulated-nodes", Integer.toString(nodes)),
                    folder, Optional.empty()), time);
        }
    }

    /**
     * The limit: {@link dev.highlander.bench.bare.BareServer}.
     *
     * @param flags of its JVM
     */
    record Bare(List<String> flags) implements ServerUnderTest {
        private static final String MAIN = "dev.highlander.bench.bare.BareServer";

        /** Copies the list. */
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
     * Any API server that runs already.
     *
     * @param name what it is called in the report
     * @param endpoint where it is
     */
    record External(String name, Endpoint endpoint) implements ServerUnderTest {
        @Override
        public RunningServer start(TimeSource time) throws LoadException, InterruptedException {
            Readiness.await(endpoint, time, () -> true);
            return new ForeignServer(endpoint);
        }
    }
}
