package dev.highlander.bench.operators;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.election.Child;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.operators.OperatorsReport.Row;
import dev.highlander.bench.server.RunningServer;
import dev.highlander.bench.server.ServerUnderTest;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfig;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Runs the operators benchmark. Each arrangement gets the same cluster, objects, update rate and faults. */
public final class OperatorsRun {
    private static final String NAMESPACE = "default";
    private static final int FIRST = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final OperatorsOptions options;
    private final Path folder;
    private final TimeSource time;
    private final InstantSource clock;
    private final Consumer<String> progress;
    private final List<Row> rows = Collections.synchronizedList(new ArrayList<>());
    private final Machine machine = Machine.look();
    private final Instant began;

    /**
     * Prepares a run.
     *
     * @param folder the directory for data and logs; the caller removes it
     * @param progress receives progress messages
     */
    public OperatorsRun(OperatorsOptions options, Path folder, TimeSource time, InstantSource clock,
            Consumer<String> progress) {
        this.options = options;
        this.folder = folder;
        this.time = time;
        this.clock = clock;
        this.progress = progress;
        this.began = clock.instant();
    }

    /** The results so far. */
    public OperatorsReport report() {
        synchronized (rows) {
            return new OperatorsReport(began, machine, String.format(Locale.ROOT,
                    "%,d objects, %d changes/s; a replica can do %d/s; leases of %d s; each event watched for %d s.",
                    options.objects(), options.rate(),
                    ReplicaProgram.CONCURRENCY * 1000 / ReplicaProgram.RECONCILE_TIME.toMillis(),
                    ReplicaProgram.LEASE.toSeconds(), options.span().toSeconds()), rows);
        }
    }

    /** Measures everything. */
    public OperatorsReport run() throws LoadException, IOException, InterruptedException {
        Path home = Files.createDirectories(folder.resolve("cluster"));
        progress.accept("starting a cluster");
        try (RunningServer _ = new ServerUnderTest.Simulated("cluster", options.flags(), 1, home).start(time);
                KubernetesClient client = new KubernetesClientBuilder()
                        .withConfig(Config.fromKubeconfig(home.resolve("kubeconfig").toFile())).build()) {
            client.resource(shards()).create();
            for (Arrangement arrangement : options.arrangements()) {
                try (ArrangementRun run = new ArrangementRun(arrangement, client, home.resolve("kubeconfig"))) {
                    run.measure();
                }
            }
        }
        return report();
    }

    private static ShardConfig shards() {
        return Serialization.unmarshal("""
                apiVersion: shard.io/v1
                kind: ShardConfig
                metadata: {name: rounds, namespace: default}
                spec:
                  healthCheckInterval: %ss
                  workers: {managed: false}
                  processor: {concurrency: %s}
                  sharded:
                  - {apiVersion: v1, kind: ConfigMap, labelSelector: {matchLabels: {%s: %s}}}
                """.formatted(ReplicaProgram.LEASE.toSeconds(), ReplicaProgram.CONCURRENCY, Rounds.LABEL, Rounds.VALUE),
                ShardConfig.class);
    }

    /** The replicas and measurements of one arrangement. */
    private final class ArrangementRun implements AutoCloseable {
        private final Arrangement arrangement;
        private final KubernetesClient client;
        private final Path kubeconfig;
        private final Witness witness = new Witness();
        private final List<Child> replicas = new ArrayList<>();
        /** The time of each replica's last write. */
        private final Map<String, Long> busy = new ConcurrentHashMap<>();
        private final List<Span> spans = new ArrayList<>();

        private record Span(String event, long from, long to) {}

        /** A fault or scaling action. */
        private interface Event {
            void happen() throws IOException, InterruptedException;
        }

        ArrangementRun(Arrangement arrangement, KubernetesClient client, Path kubeconfig) {
            this.arrangement = arrangement;
            this.client = client;
            this.kubeconfig = kubeconfig;
        }

        void measure() throws IOException, InterruptedException, LoadException {
            for (int i = 0; i < FIRST; i++) {
                add();
            }
            try (Changes changes = new Changes(client, NAMESPACE, options.objects(), options.rate(), witness, clock)) {
                changes.all();
                awaitAll();
                changes.start();
                watch("nothing", () -> {});
                watch("one is added", this::add);
                watch("one stands still a while", this::pauseReplica);
                watch("one is killed", () -> busiest().kill());
            }
            Thread.sleep(PAUSE.multipliedBy(10));
            long now = clock.millis();
            for (Span span : spans) {
                double seconds = (span.to() - span.from()) / 1000.0;
                rows.add(new Row(arrangement, span.event(), witness.done(span.from(), span.to()) / seconds,
                        witness.waits(span.from(), span.to(), now), witness.doubles(span.from(), span.to()).size()));
            }
        }

        private void watch(String event, Event happening) throws IOException, InterruptedException {
            progress.accept(arrangement.text() + ": " + event);
            long from = clock.millis();
            happening.happen();
            Thread.sleep(Duration.ofMillis(Math.max(0, from + options.span().toMillis() - clock.millis())));
            spans.add(new Span(event, from, clock.millis()));
        }

        private void add() throws IOException {
            int number = replicas.size();
            replicas.add(Child.start("replica " + number, Child.jvm(List.of(), ReplicaProgram.class,
                    List.of(arrangement.name(), kubeconfig.toString(), Integer.toString(number))),
                    folder.resolve("replica-" + number + ".log"), this::hear));
            client.resource(new ConfigMapBuilder().withNewMetadata().withName(ReplicaProgram.COUNT)
                    .withNamespace(NAMESPACE).endMetadata()
                    .withData(Map.of(ReplicaProgram.COUNT, Integer.toString(number + 1))).build()).serverSideApply();
        }

        private void hear(String line) {
            witness.hear(line);
            Effect.parse(line).ifPresent(effect -> busy.put(effect.replica(), effect.end()));
        }

        /** Pauses a replica for longer than its lease, and then resumes it. */
        private void pauseReplica() throws IOException, InterruptedException {
            Child one = busiest();
            one.freeze();
            Thread.sleep(options.span().multipliedBy(2).dividedBy(3));
            one.thaw();
        }

        /** The live replica that wrote last. Under leader election, that is the leader. */
        private Child busiest() {
            String name = busy.entrySet().stream().filter(entry -> replica(entry.getKey()).isAlive())
                    .max(Map.Entry.comparingByValue()).orElseThrow().getKey();
            return replica(name);
        }

        private Child replica(String name) {
            return replicas.get(Integer.parseInt(name.substring(name.lastIndexOf('-') + 1)));
        }

        private void awaitAll() throws InterruptedException, LoadException {
            long begin = time.nanos();
            while (witness.waits(0, Long.MAX_VALUE, clock.millis()).unanswered() > 0) {
                if (time.since(begin).compareTo(TIMEOUT) > 0) {
                    throw new LoadException(arrangement.text() + ": not all objects were reconciled within "
                            + TIMEOUT.toSeconds() + " s" + replicas.getFirst().lastWords(), null);
                }
                Thread.sleep(PAUSE);
            }
        }

        @Override
        public void close() {
            replicas.forEach(Child::close);
        }
    }
}
