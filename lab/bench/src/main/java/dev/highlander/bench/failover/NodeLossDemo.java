package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** {@code demo guard}: the benchmark's fault {@code node-cut-off} on one guarded process, told step by step. */
final class NodeLossDemo {
    private static final String PROGRAM = "primary";
    private static final Duration LEASE = FailoverOptions.LEASE;

    private NodeLossDemo() {}

    /** Returns for how long two copies of the program ran at once. */
    static Duration run(Path folder, TimeSource time, Consumer<String> say)
            throws IOException, ElectionException, InterruptedException {
        Witness witness = new Witness(folder.resolve("witness"), time);
        Path config = Files.writeString(folder.resolve("config.yaml"), "workloads: {}\n");
        say.accept("starting a cluster with two nodes, and a controller");
        try (Testbed testbed = UpTestbed.start(folder, config, 2, witness);
                ClusterView cluster = new ClusterView(testbed.kubeconfig(), witness::now);
                Controller _ = new Controller(testbed.kubeconfig(), config, cluster.namespace(),
                        folder.resolve("controller.log"))) {
            GuardedWorkloads workloads = new GuardedWorkloads(cluster, witness, LEASE);
            workloads.create(PROGRAM, Program.HEARTBEAT, "Process", true, Witness.NO_IMAGE);
            say.accept("created a guarded process with a standby and a lease of " + LEASE.toSeconds()
                    + " s; it writes 20 heartbeats a second");
            workloads.awaitRecovery();
            workloads.awaitWitnesses();
            String node = witness.history(PROGRAM).latest().orElseThrow().node();

            say.accept("FAULT: the program runs on " + node
                    + "; freezing that node's kubelet and guard agent, but not the program");
            witness.ignoreSigterm(true);
            Duration fault = witness.now();
            Undo reconnect = testbed.cutOff(node, cluster.uidsOn(node));
            // On a busy machine the freeze takes seconds, during which the agent still renews.
            Duration frozen = witness.now();
            try {
                witness.await("the standby to take over", () -> witness.startedAfter(PROGRAM, fault));
                List<History.Instance> copies = witness.history(PROGRAM).between(fault, witness.now());
                say.accept("the last heartbeat on " + node + " came " + after(frozen, copies.getFirst().last()));
                say.accept("the first heartbeat on " + copies.getLast().node() + " came "
                        + after(frozen, copies.getLast().first()));
            } finally {
                reconnect.run();
            }
            workloads.awaitRecovery();
            witness.ignoreSigterm(false);
            say.accept(node + " is back, and the process has a standby again");
        }
        return witness.overlap(PROGRAM);
    }

    private static String after(Duration frozen, Duration event) {
        return String.format(Locale.ROOT, "%.1f s after the freeze", event.minus(frozen).toMillis() / 1000.0);
    }
}
