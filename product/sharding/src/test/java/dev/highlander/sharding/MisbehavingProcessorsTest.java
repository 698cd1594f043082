package dev.highlander.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigStatus;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceStatus.DeadLetter;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.Processor;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.sharding.worker.Task;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A manager and workers against an API server, with processors that are slow, fail, or kill their worker. */
@Timeout(120)
@Tag("integration")
class MisbehavingProcessorsTest {
    private static final ConditionFactory SOON = await().atMost(Duration.ofSeconds(60));

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();
    private final SystemTime time = new SystemTime("test-time");
    private final Deque<AutoCloseable> started = new ArrayDeque<>(List.of(time, cluster));
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final List<String> failed = new CopyOnWriteArrayList<>();
    private final CountDownLatch slowBegun = new CountDownLatch(1);
    private final CountDownLatch slowMayEnd = new CountDownLatch(1);
    private volatile boolean targetDown;

    @BeforeEach
    void startManager() {
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> client.resource(definition).create());
        started.push(ShardManager.start(client, new ManagerSettings("none", List.of(), Duration.ZERO),
                ManagerListener.NONE, time, InstantSource.system()));
    }

    @AfterEach
    void stop() throws Exception {
        slowMayEnd.countDown();
        for (AutoCloseable one : started) {
            one.close();
        }
    }

    /** The quick objects are queued, or gathered in a batch, behind the slow one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void aSlowObjectKeepsOnlyItsSlotFromMoving(int batch) throws Exception {
        config("timeout: 10m, concurrency: 1, batch: " + batch);
        ShardWorker first = worker("a");
        create("slow", 1);
        slowBegun.await();
        create("quick", 20);
        ShardWorker second = worker("b");
        drain("a", true);

        SOON.until(() -> done.size() == 20 && second.tenure().owned().size() == SlotSet.SLOTS - 1);
        SOON.untilAsserted(
                () -> assertThat(status().oldestWaiting()).extracting("key").isEqualTo("Secret/default/slow-0"));
        // A worker with a busy slot can also receive others, though only one source may move at a time.
        drain("a", false);
        drain("b", true);
        SOON.until(() -> first.tenure().owned().size() == SlotSet.SLOTS - 1);

        slowMayEnd.countDown();
        SOON.until(() -> first.tenure().owned().equals(SlotSet.ALL));
        awaitIdle();
        assertThat(done).hasSize(22).doesNotHaveDuplicates();
    }

    @Test
    void adviceToAddUnmanagedWorkersLeavesTheConfigReadyAndEndsWithTheLoad() {
        config("timeout: 10m, concurrency: 1");
        client.resources(ShardConfig.class).withName("work").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"spec\":{\"scaleUpStabilization\":\"1s\",\"scaleDownStabilization\":\"1s\"}}");
        worker("a");
        create("slow", 1);
        SOON.until(() -> status().desiredShards() > 1);
        assertThat(status().conditions().toString()).doesNotContain("workers have joined");

        slowMayEnd.countDown();
        SOON.until(() -> status().desiredShards() == 1);
    }

    @Test
    void aRestartOfTheOnlyWorkerFinishesItsTaskAndRepeatsNothing() throws Exception {
        config("timeout: 10m");
        ShardWorker first = worker("a");
        create("quick", 20);
        create("slow", 1);
        slowBegun.await();
        Thread closing = Thread.ofPlatform().start(first::close);
        long heartbeat = shard("a").statusOrSilent().heartbeat();
        SOON.until(() -> shard("a").statusOrSilent().heartbeat() > heartbeat + 4);
        assertThat(closing.isAlive()).isTrue();
        slowMayEnd.countDown();
        closing.join();
        assertThat(done).contains("slow-0");

        worker("a");
        awaitIdle();
        assertThat(done).hasSize(22).doesNotHaveDuplicates();
        assertThat(client.configMaps().withLabel(ShardNames.CONFIG).list().getItems()).isEmpty();
    }

    @Test
    void deadLettersAreAllCountedAndOutlastARestartAndAMove() {
        config("attempts: 1");
        targetDown = true;
        ShardWorker first = worker("a");
        create("order", 50);
        SOON.until(() -> status().deadLetterCount() == 50 && reason().equals("DeadLetters"));
        targetDown = false;
        first.close();
        SOON.until(worker("a")::isReady);
        worker("b");
        drain("a", true);
        SOON.until(() -> client.resources(ShardInstance.class).withName("b").get() != null
                && shard("b").statusOrSilent().deadLetterCount() == 50 && status().deadLetterCount() == 50);
        assertThat(failed).hasSize(50);
        assertThat(done).isEmpty();

        client.secrets().withName("order-0").delete();
        SOON.until(() -> status().deadLetterCount() == 49);
    }

    @Test
    void aResyncProcessesDeadLettersAfterAnOutage() {
        config("attempts: 1, resyncPeriod: 1s");
        targetDown = true;
        worker("a");
        create("order", 5);
        SOON.until(() -> status().deadLetterCount() == 5);
        targetDown = false;
        SOON.until(() -> reason().equals("Balanced"));
        assertThat(done).hasSize(5);
    }

    /** A death cuts the worker from the API server, and its successor starts in the same pod. */
    @ParameterizedTest
    @Tag("long")
    @ValueSource(ints = {1, 10})
    void objectsThatKillWorkersBecomeTheOnlyDeadLetters(int batch) {
        config("attempts: 2, resyncPeriod: 1s, batch: " + batch);
        create("order", 20);
        create("poison", 2);
        List<AtomicBoolean> deaths = new ArrayList<>(List.of(mortalWorker()));
        SOON.until(() -> {
            if (deaths.getLast().get()) {
                deaths.add(mortalWorker());
            }
            return status().deadLetterCount() == 2 && SlotSet.of(shard("a").getSpec().recovering()).size() == 2;
        });
        assertThat(deaths.size() - 1).as("two deaths that may go unrecorded, and two attempts each")
                .isLessThanOrEqualTo(6);
        assertThat(shard("a").statusOrSilent().deadLetters()).extracting(DeadLetter::key)
                .containsExactlyInAnyOrder("Secret/default/poison-0", "Secret/default/poison-1");
        assertThat(Set.copyOf(done)).hasSize(20);

        client.secrets().withName("poison-0").delete();
        client.secrets().withName("poison-1").delete();
        SOON.until(() -> shard("a").getSpec().recovering().isEmpty()
                && client.configMaps().withLabel(ShardNames.CONFIG).list().getItems().isEmpty());
    }

    @Test
    void aWorkerThatMayNotListLosesItsShareUntilItMay() {
        config("");
        create("order", 20);
        grant("shards", ShardNames.GROUP);
        ShardWorker denied = worker(cluster.client("limited"), "a", this::process);
        SOON.until(() -> reason().equals("WorkerCannotRead"));
        assertThat(denied.healthProblem().orElseThrow()).contains("cannot read its Secret objects", "list");
        ShardWorker other = worker("b");
        SOON.until(() -> done.size() == 20 && other.tenure().owned().equals(SlotSet.ALL));

        grant("core", "");
        SOON.until(() -> !denied.tenure().owned().isEmpty() && reason().equals("Balanced"));
        assertThat(denied.healthProblem()).isEmpty();
    }

    private void process(Task task) throws Exception {
        String name = task.object().getMetadata().getName();
        if (targetDown) {
            failed.add(name);
            throw new IOException("the target is down");
        }
        if (name.startsWith("slow")) {
            slowBegun.countDown();
            slowMayEnd.await();
        }
        done.add(name);
    }

    private AtomicBoolean mortalWorker() {
        AtomicBoolean dead = new AtomicBoolean();
        KubernetesClient own = LocalClients.create(exchange -> {
            if (dead.get()) {
                throw new IOException("the process is dead");
            }
            cluster.handler().handle(exchange);
        }, new TrustedUser("a", List.of("system:masters", "system:authenticated")));
        started.push(own);
        worker(own, "a", task -> {
            if (task.name().contains("poison")) {
                dead.set(true);
            }
            if (!dead.get()) {
                process(task);
            }
        });
        return dead;
    }

    private ShardWorker worker(String name) {
        return worker(client, name, this::process);
    }

    private ShardWorker worker(KubernetesClient own, String name, Processor processor) {
        ShardConfig config = client.resources(ShardConfig.class).withName("work").require();
        ShardWorker worker = ShardWorker.start(own,
                new ShardWorker.Place(new Identity("default", "work", name, "pod-" + name, ""), config,
                        config.read(new Problems()).orElseThrow(), Duration.ZERO),
                processor, time, InstantSource.system());
        started.push(worker);
        return worker;
    }

    /** Keyed by name, so that no two objects share a slot by chance. */
    private void config(String processor) {
        client.resource("""
                apiVersion: shard.io/v1
                kind: ShardConfig
                metadata: {name: work, namespace: default}
                spec: {healthCheckInterval: 3s, keyBy: name, workers: {managed: false}, migration: {maxConcurrent: 1},
                  sharded: [{apiVersion: v1, kind: Secret}], processor: {%s}}
                """.formatted(processor)).create();
    }

    private void grant(String name, String group) {
        client.resource(new RoleBuilder().withNewMetadata().withName(name).endMetadata().addNewRule()
                .withApiGroups(group).withResources("*").withVerbs("*").endRule().build()).create();
        client.resource(new RoleBindingBuilder().withNewMetadata().withName(name).endMetadata()
                .withNewRoleRef("rbac.authorization.k8s.io", "Role", name).addNewSubject().withKind("User")
                .withName("limited").endSubject().build()).create();
    }

    private void create(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            client.resource(new SecretBuilder().withNewMetadata().withName(prefix + "-" + i).endMetadata().build())
                    .create();
        }
    }

    /** Adds one object, which is queued behind all others. */
    private void awaitIdle() {
        create("last", 1);
        SOON.until(() -> done.contains("last-0") && Set.copyOf(done).size() == client.secrets().list().getItems().size()
                && status().oldestWaiting() == null);
    }

    private void drain(String shard, boolean drained) {
        client.resources(ShardInstance.class).withName(shard).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"labels\":{\"%s\":\"%s\"}}}".formatted(ShardNames.DRAIN, drained));
    }

    private ShardInstance shard(String name) {
        return client.resources(ShardInstance.class).withName(name).require();
    }

    private ShardConfigStatus status() {
        return client.resources(ShardConfig.class).withName("work").require().statusOrUnknown();
    }

    private String reason() {
        return status().conditions().stream().filter(condition -> condition.type().equals("Ready"))
                .map(Condition::reason).findFirst().orElse("");
    }
}
