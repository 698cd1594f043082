package dev.highlander.operator.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.operator.Replica;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.Version;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replicas on the real SDK. The build runs this with its oldest and its newest supported version. */
@Timeout(120)
@Tag("integration")
class ShardedOperatorSdkTest {
    private static final int OBJECTS = 20;

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient person = cluster.client();
    private final SystemTime time = new SystemTime("test-time");
    private final List<Operator> replicas = new ArrayList<>();
    private final Queue<Run> runs = new ConcurrentLinkedQueue<>();
    private volatile CountDownLatch gate = new CountDownLatch(0);
    private ShardManager manager;

    private record Run(String object, String replica) {}

    /** Looks at each object again and again, so that the SDK's timers outlive a move. */
    @ControllerConfiguration
    private final class Maps implements Reconciler<ConfigMap> {
        private final String replica;

        Maps(String replica) {
            this.replica = replica;
        }

        @Override
        public UpdateControl<ConfigMap> reconcile(ConfigMap map, Context<ConfigMap> context)
                throws InterruptedException {
            runs.add(new Run(map.getMetadata().getName(), replica));
            gate.await();
            return UpdateControl.<ConfigMap>noUpdate().rescheduleAfter(Duration.ofMillis(50));
        }
    }

    @BeforeEach
    void begin() {
        assertThat(Version.UNKNOWN.getSdkVersion()).startsWith(System.getProperty("sdk.version", "5.2."));
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> person.resource(definition).create());
        manager = ShardManager.start(person, new ManagerSettings("none", List.of(), Duration.ofMillis(200)),
                ManagerListener.NONE, time, InstantSource.system());
    }

    @AfterEach
    void end() {
        gate.countDown();
        replicas.forEach(Operator::stop);
        manager.close();
        time.close();
        cluster.close();
    }

    private void config(String keyBy) {
        person.resource(Serialization.unmarshal("""
                apiVersion: shard.io/v1
                kind: ShardConfig
                metadata: {name: maps, namespace: default}
                spec: {keyBy: "%s", healthCheckInterval: 15s, workers: {managed: false}}
                """.formatted(keyBy), ShardConfig.class)).create();
    }

    private void create(String name) {
        person.resource(new ConfigMapBuilder().withNewMetadata().withName(name).withLabels(Map.of("app", "test"))
                .endMetadata().build()).create();
    }

    private void start(String name) throws Exception {
        Operator operator = new ShardedOperator(
                Replica.of("maps", Config.fromKubeconfig(cluster.kubeconfig().toFile())).named(name), _ -> {});
        operator.register(new Maps(name), settings -> settings.withLabelSelector("app=test")
                .withGenericFilter(map -> !map.getMetadata().getName().equals("foreign"))
                .withOnUpdateFilter((_, _) -> false)
                .withOnAddFilter(map -> !map.getMetadata().getName().equals("not-at-creation")));
        replicas.add(operator);
        operator.start();
        until(() -> person.resources(ShardInstance.class).inNamespace("default").list().getItems().stream()
                .map(ShardInstance::getSpec)
                .filter(spec -> !spec.hashRanges().isEmpty() && spec.leaving().isEmpty() && spec.arriving().isEmpty())
                .count() == replicas.size());
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(30)).until(condition);
    }

    /** Who reconciles what, over several rounds from now on. */
    private List<Run> watch() {
        runs.clear();
        until(() -> runs.stream().collect(Collectors.groupingBy(Run::object, Collectors.counting())).values().stream()
                .filter(count -> count >= 3).count() >= OBJECTS);
        return runs.stream().distinct().toList();
    }

    @Test
    void eachObjectThatTheFiltersAcceptHasOneReplica() throws Exception {
        config("name");
        create("foreign");
        create("not-at-creation");
        for (int i = 0; i < OBJECTS; i++) {
            create("map-" + i);
        }
        start("a");
        assertThat(watch()).extracting(Run::object).hasSize(OBJECTS).allMatch(name -> name.startsWith("map-"));
        start("b");
        List<Run> shared = watch();
        assertThat(shared).extracting(Run::object).hasSize(OBJECTS).doesNotHaveDuplicates();
        assertThat(shared).extracting(Run::replica).contains("a", "b");
    }

    @Test
    void anObjectWhoseKeyChangesMovesWhenItsReconciliationHasEnded() throws Exception {
        config("label:team");
        start("a");
        start("b");
        gate = new CountDownLatch(1);
        for (int i = 0; i < OBJECTS; i++) {
            create("map-" + i);
        }
        until(() -> runs.size() == OBJECTS);
        for (int i = 0; i < OBJECTS; i++) {
            person.configMaps().withName("map-" + i).edit(map -> new ConfigMapBuilder(map).editMetadata()
                    .addToLabels("team", map.getMetadata().getName()).endMetadata().build());
        }
        await().during(Duration.ofSeconds(1)).until(() -> runs.size() == OBJECTS);
        gate.countDown();
        List<Run> moved = watch();
        assertThat(moved).extracting(Run::object).hasSize(OBJECTS).doesNotHaveDuplicates();
        assertThat(moved).extracting(Run::replica).contains("a", "b");
    }
}
