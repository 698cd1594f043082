package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.failover.FailoverOptions.Extra;
import dev.highlander.bench.failover.Trial.Expected;
import dev.highlander.bench.internal.HeartbeatPrograms;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** One run of {@code bench failover}. */
public final class FailoverRun {
    private final FailoverOptions options;
    private final Path folder;
    private final TimeSource time;
    private final Consumer<String> progress;
    private final Witness witness;
    private final Path config;
    private final long began;
    private final Measurements measured = new Measurements();
    private Duration singleOverlap = Duration.ZERO;

    /**
     * Prepares a run.
     *
     * @param folder an empty directory for heartbeats and logs
     * @param progress receives progress messages
     */
    public FailoverRun(FailoverOptions options, Path folder, TimeSource time, Consumer<String> progress)
            throws IOException {
        this.options = options;
        this.folder = folder;
        this.time = time;
        this.progress = progress;
        this.witness = new Witness(folder.resolve("witness"), time);
        this.config = Files.writeString(folder.resolve("config.yaml"), "workloads: {}\n");
        this.measured.lease = options.lease();
        this.began = time.nanos();
    }

    /** Cuts off one guarded program's node for {@code demo guard}, and returns for how long two copies ran at once. */
    public static Duration demonstrate(Path folder, TimeSource time, Consumer<String> progress)
            throws IOException, ElectionException, InterruptedException {
        return NodeLossDemo.run(folder, time, progress);
    }

    /** This benchmark's programs in a new folder, for the other demos. */
    public static HeartbeatPrograms programs(Path folder, TimeSource time) throws IOException {
        return new Witness(folder, time);
    }

    /** Runs the benchmark on a temporary {@code highlander up} cluster. */
    public void onUp() throws IOException, ElectionException, InterruptedException {
        tell("starting highlander up with " + options.nodes() + " nodes");
        try (Testbed testbed = UpTestbed.start(folder, config, options.nodes(), witness)) {
            run(testbed);
        }
    }

    /**
     * Runs the benchmark on a cluster started by {@code scripts/kubernetes}.
     *
     * @param script the path of that script
     * @param cluster the cluster's directory
     */
    public void onKubernetes(Path script, Path cluster) throws IOException, ElectionException, InterruptedException {
        run(KubernetesTestbed.attach(script, cluster, options.nodes()));
    }

    /** The results so far. Thread-safe. */
    public FailoverReport report() {
        return new FailoverReport(measured);
    }

    private void run(Testbed testbed) throws IOException, ElectionException, InterruptedException {
        CpuLoad cpu = CpuLoad.read();
        try (ClusterView cluster = new ClusterView(testbed.kubeconfig(), witness::now, measured.ready);
                Controller controller = new Controller(testbed.kubeconfig(), config, cluster.namespace(),
                        folder.resolve("controller.log"))) {
            measured.notes.add("%s (API %s), %s nodes, %s cores, lease %s s".formatted(testbed.name(),
                    cluster.client().getKubernetesVersion().getGitVersion(), options.nodes(),
                    Runtime.getRuntime().availableProcessors(), options.lease().toSeconds()));
            witness.await("the nodes",
                    () -> IntStream.rangeClosed(1, options.nodes()).allMatch(i -> cluster.isReady("node-" + i)));
            cluster.client().nodes().list().getItems().stream().map(node -> node.getMetadata().getName())
                    .forEach(node -> cluster.cordon(node, !GuardedWorkloads.NODES.contains(node)));
            if (options.extras().contains(Extra.HANDOVER) || options.extras().contains(Extra.GATE)) {
                singleWorkload(testbed, cluster);
            }
            workloads(new FaultRound(testbed, cluster, witness, controller,
                    new GuardedWorkloads(cluster, witness, options.lease()),
                    options.outage(), RandomGenerator.getDefault()));
            if (options.extras().contains(Extra.LOCK)) {
                tell("killing and freezing the holders of locks");
                try (LockRounds locks = new LockRounds(testbed, cluster.namespace(), witness, folder)) {
                    measured.trials.addAll(locks.run(Math.ceilDiv(options.workloads(), 2), options.rounds()));
                }
            }
            if (options.extras().contains(Extra.REDIS)) {
                tell("cutting off the node of an injected Redis");
                measured.redis = Optional.of(new RedisPartition(testbed, cluster, witness).run());
            }
        } catch (KubernetesClientException e) {
            throw new IOException("a request to the cluster failed: " + e.getMessage(), e);
        } finally {
            witness.ignoreSigterm(false);
            measured.notes.add(String.format(Locale.ROOT, "%.0f min, cores %.0f %% busy",
                    time.since(began).toSeconds() / 60.0, 100 * cpu.busySince()));
        }
    }

    /** Runs the measurements that need a single guarded workload on an otherwise idle cluster. */
    private void singleWorkload(Testbed testbed, ClusterView cluster)
            throws IOException, ElectionException, InterruptedException {
        String image = testbed.imageOf("bash");
        GuardedWorkloads guarded = new GuardedWorkloads(cluster, witness, options.lease());
        guarded.create("single", Program.HEARTBEAT, "Service", true, image);
        guarded.awaitRecovery();
        if (options.extras().contains(Extra.GATE)) {
            tell("measuring the idle gate beside the Bash gate");
            measured.footprints = Optional
                    .of(GateFootprints.measure(guarded.holder(guarded.all().getFirst()), witness, folder));
        }
        if (options.extras().contains(Extra.HANDOVER)) {
            tell("deleting in turn the pods of a StatefulSet and of a holder");
            measured.trials.addAll(new HandOvers(cluster, witness).run(guarded, image));
        }
        guarded.delete();
        singleOverlap = overlap(guarded);
        measured.overlap = singleOverlap;
    }

    /**
     * Runs the fault rounds. Faults that affect neither nodes nor the API server run while the unguarded workloads wait
     * to be replaced.
     */
    private void workloads(FaultRound round) throws IOException, ElectionException, InterruptedException {
        String image = round.testbed().imageOf("bash");
        boolean compare = options.extras().contains(Extra.PLAIN);
        PlainWorkloads plain = new PlainWorkloads(round.testbed(), round.cluster(), witness);
        if (compare) {
            tell("replacing the pods of a plain Deployment and StatefulSet");
            measured.trials.addAll(plain.replacePods(image));
            plain.cutOff();
        }
        if (!options.faults().isEmpty() || options.steady().isPositive()) {
            tell("starting guarded workloads: " + options.workloads() * options.programs().size());
            for (Program program : options.programs()) {
                round.workloads().create(program, options.workloads(),
                        program.isHostile() ? round.testbed().imageOf(program) : image);
            }
            round.workloads().awaitRecovery();
        }
        faults(round, options.faults().stream().filter(fault -> !fault.disturbsOthers()).toList());
        if (compare) {
            tell("waiting until Kubernetes replaces the plain Deployment's pod, some 6 min after its node was cut off");
            measured.trials.addAll(plain.awaitReplacement());
        }
        faults(round, options.faults().stream().filter(Fault::disturbsOthers).toList());
        if (options.steady().isPositive()) {
            steady(round);
        }
        round.workloads().delete();
        sample(round);
    }

    private void faults(FaultRound round, List<Fault> faults)
            throws IOException, ElectionException, InterruptedException {
        for (Fault fault : faults) {
            for (int i = 1; i <= options.rounds(); i++) {
                tell(fault.id() + ", round " + i + " of " + options.rounds());
                List<Trial> trials = round.run(fault);
                measured.trials.addAll(trials);
                sample(round);
                tell("  " + FailoverReport.summary(trials));
            }
            FailoverReport.table(measured.trials.stream().filter(trial -> trial.fault().equals(fault.id())).toList())
                    .lines()
                    .forEach(row -> tell("  " + row));
        }
    }

    private void steady(FaultRound round) throws IOException, ElectionException, InterruptedException {
        tell("no fault for " + options.steady().toMinutes() + " min, with all cores busy");
        CpuLoad cpu = CpuLoad.read();
        Duration at = witness.now();
        while (witness.now().minus(at).compareTo(options.steady()) < 0) {
            CpuLoad.saturateBriefly(witness, folder.resolve("busy.log"));
        }
        measured.notes.add(String.format(Locale.ROOT, "%d min without a fault: cores %.0f %% busy",
                options.steady().toMinutes(), 100 * cpu.busySince()));
        round.workloads().awaitRecovery();
        round.workloads().all().forEach(workload -> measured.trials.add(witness.trial(workload.subject(), Trial.BUSY,
                workload.name(), Expected.KEEPS_RUNNING, at, round.cluster()::created)));
        sample(round);
    }

    private void sample(FaultRound round) throws IOException {
        List<ProcessHandle> agents = Processes.agentsOf(
                GuardedWorkloads.NODES.stream().flatMap(node -> round.cluster().uidsOn(node).stream()).toList());
        agents.forEach(agent -> Processes.residentMebibytes(agent.pid()).ifPresent(measured.agentMebibytes::add));
        round.controller().residentMebibytes().filter(_ -> !agents.isEmpty())
                .ifPresent(measured.controllerMebibytes::add);
        measured.loadAverages.add(CpuLoad.loadAverage());
        measured.overlap = singleOverlap.plus(overlap(round.workloads()));
    }

    private Duration overlap(GuardedWorkloads workloads) {
        return workloads.all().stream().map(workload -> witness.history(workload.name()).overlap())
                .reduce(Duration.ZERO, Duration::plus);
    }

    private void tell(String line) {
        Duration passed = time.since(began);
        progress.accept(String.format(Locale.ROOT, "[%2d:%02d] %s", passed.toMinutes(), passed.toSecondsPart(), line));
    }
}
