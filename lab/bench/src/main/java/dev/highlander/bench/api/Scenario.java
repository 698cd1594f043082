package dev.highlander.bench.api;

import dev.highlander.bench.cluster.ClusterReport;
import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.server.RunningServer;
import dev.highlander.bench.server.ServerUnderTest;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** A stress test of a whole {@code highlander up} cluster, compared with the same cluster without the stress. */
public enum Scenario {
    /** Measures creates while a large namespace is being deleted. */
    DELETION,
    /** Offers ten times the server's peak request rate. */
    OVERLOAD;

    private static final int NODES = 100;

    /** Its name on the command line. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Starts a cluster, measures it, and stops it.
     *
     * @param flags the cluster's JVM flags
     * @param quick whether to use a quarter of the objects, or of the time
     * @param folder the cluster's data directory; the caller removes it
     */
    public ClusterReport run(List<String> flags, boolean quick, Path folder, TimeSource time, InstantSource clock,
            Consumer<String> progress) throws LoadException, IOException, InterruptedException {
        Machine machine = Machine.look();
        Instant began = clock.instant();
        int divisor = quick ? 4 : 1;
        try (RunningServer server = new ServerUnderTest.Simulated("up", flags, NODES, folder).start(time)) {
            Target target = new Target(server.endpoint(), "bench", time, server::processorTime);
            Home.make(target);
            List<Row> rows = switch (this) {
                case DELETION -> new DeletionScenario(target, divisor, progress).run();
                case OVERLOAD ->
                    new OverloadScenario(server, target, folder.resolve("kubeconfig"), divisor, progress).run();
            };
            return new ClusterReport(began, machine,
                    "All of \"up\" with " + NODES
                            + " simulated nodes; the clients are administrators in another process.",
                    Map.of("nodes", NODES), rows);
        }
    }
}
