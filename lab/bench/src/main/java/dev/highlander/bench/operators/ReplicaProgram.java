package dev.highlander.bench.operators;

import dev.highlander.operator.Replica;
import dev.highlander.operator.ShardedReconciler;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;

/**
 * The main class of an operator replica, which prints one line per {@link Effect}. Its arguments are the arrangement,
 * the kubeconfig, and its zero-based number.
 */
public final class ReplicaProgram {
    /** The concurrent reconciliations per replica. */
    static final int CONCURRENCY = 4;
    /** The duration of one reconciliation. */
    static final Duration RECONCILE_TIME = Duration.ofMillis(40);
    /** The lease duration in all arrangements. */
    static final Duration LEASE = Duration.ofSeconds(5);
    /** The ConfigMap that holds the number of replicas, for static shards. */
    static final String COUNT = "replicas";
    private static final String NAMESPACE = "default";
    private static final String NAME = "rounds";

    private final Config connection;
    private final int number;
    private final String name;

    private ReplicaProgram(Config connection, int number) {
        this.connection = connection;
        this.number = number;
        this.name = NAME + "-" + number;
    }

    /** Runs until it is killed. */
    public static void main(String[] arguments) throws InterruptedException {
        Config connection = Config.fromKubeconfig(Path.of(arguments[1]).toFile());
        connection.setNamespace(NAMESPACE);
        ReplicaProgram replica = new ReplicaProgram(connection, Integer.parseInt(arguments[2]));
        switch (Arrangement.valueOf(arguments[0].toUpperCase(Locale.ROOT))) {
            case LEADER -> replica.lead();
            case STATIC -> replica.runStaticShard();
            case SHARDED -> replica.share();
        }
    }

    private static void tell(Effect effect) {
        System.out.println(effect.line());
    }

    private void share() throws InterruptedException {
        try (ShardedReconciler _ = ShardedReconciler.start(Replica.of(NAME, connection).named(name), ConfigMap.class,
                (object, turn) -> Rounds.answer(turn.client(), object, name, RECONCILE_TIME, InstantSource.system())
                        .ifPresent(ReplicaProgram::tell))) {
            new CountDownLatch(1).await();
        }
    }

    /** Runs under leader election with typical timing ratios. Like most operators, it exits when it loses the lease. */
    private void lead() throws InterruptedException {
        try (KubernetesClient client = new KubernetesClientBuilder().withConfig(connection).build();
                Loop loop = new Loop(client, _ -> true)) {
            loop.fill();
            client.leaderElector().withConfig(new LeaderElectionConfigBuilder().withName(NAME)
                    .withLock(new LeaseLock(NAMESPACE, NAME, name)).withLeaseDuration(LEASE)
                    .withRenewDeadline(LEASE.multipliedBy(2).dividedBy(3)).withRetryPeriod(LEASE.dividedBy(7))
                    .withLeaderCallbacks(new LeaderCallbacks(loop::start, () -> Runtime.getRuntime().halt(1), _ -> {}))
                    .build()).build().run();
        }
    }

    private void runStaticShard() throws InterruptedException {
        try (KubernetesClient client = new KubernetesClientBuilder().withConfig(connection).build();
                Informers informers = new Informers()) {
            Informer<ConfigMap> counts = informers.watch(client, ConfigMap.class).inNamespace(NAMESPACE)
                    .withField("metadata.name", COUNT).start();
            Loop loop = new Loop(client, object -> isInStaticShard(object, counts));
            informers.watch(client, ConfigMap.class).inNamespace(NAMESPACE).withField("metadata.name", COUNT)
                    .feed(map -> map, _ -> loop.again()).start();
            loop.fill();
            loop.start();
            new CountDownLatch(1).await();
        }
    }

    private boolean isInStaticShard(ConfigMap object, Informer<ConfigMap> counts) {
        ConfigMap count = counts.get(NAMESPACE + "/" + COUNT);
        return count != null && Math.floorMod(object.getMetadata().getUid().hashCode(),
                Integer.parseInt(count.getData().get(COUNT))) == number;
    }

    /** A standard controller with an informer and a work queue. */
    private final class Loop implements AutoCloseable {
        private final SystemTime time = new SystemTime("loop-timer");
        private final Informers informers = new Informers();
        private final KubernetesClient client;
        private final Predicate<ConfigMap> mine;
        private final Controller<NamespacedName> controller;
        private final Informer<ConfigMap> objects;

        Loop(KubernetesClient client, Predicate<ConfigMap> mine) {
            this.client = client;
            this.mine = mine;
            this.controller = Controller.named(NAME).<NamespacedName>reconciler(this::reconcile).workers(CONCURRENCY)
                    .time(time).build();
            this.objects = informers.watch(client, ConfigMap.class).inNamespace(NAMESPACE)
                    .withLabel(Rounds.LABEL, Rounds.VALUE).feed(NamespacedName::of, controller::enqueue).start();
        }

        void fill() throws InterruptedException {
            while (!informers.awaitSync(Duration.ofSeconds(10))) {
                System.err.println("waiting for the informer to sync");
            }
        }

        void start() {
            controller.start();
        }

        void again() {
            objects.list().forEach(object -> controller.enqueue(NamespacedName.of(object)));
        }

        private Outcome reconcile(NamespacedName key) throws InterruptedException {
            ConfigMap object = objects.get(key.toString());
            if (object != null && mine.test(object)) {
                Rounds.answer(client, object, name, RECONCILE_TIME, InstantSource.system())
                        .ifPresent(ReplicaProgram::tell);
            }
            return Outcome.done();
        }

        @Override
        public void close() {
            controller.close();
            informers.close();
            time.close();
        }
    }
}
