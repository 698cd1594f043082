package dev.highlander.operator.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.config.BaseConfigurationService;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replicas on the real SDK. The build runs this with its oldest and its newest supported version. */
@Timeout(120)
@Tag("long")
class ShardedOperatorSdkTest {
    private static final int OBJECTS = 20;

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient person = cluster.client();
    private final Replicas replicas = new Replicas(cluster);
    private final Queue<Run> runs = new ConcurrentLinkedQueue<>();
    private volatile CountDownLatch gate = new CountDownLatch(0);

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

    @AfterEach
    void end() {
        gate.countDown();
        replicas.close();
        cluster.close();
    }

    private void create(String name) {
        person.resource(new ConfigMapBuilder().withNewMetadata().withName(name).withLabels(Map.of("app", "test"))
                .endMetadata().build()).create();
    }

    private void start(String name) throws Exception {
        replicas.start(name, _ -> {},
                operator -> operator.register(new Maps(name), settings -> settings.withLabelSelector("app=test")
                        .withGenericFilter(map -> !map.getMetadata().getName().equals("foreign"))
                        .withOnUpdateFilter((_, _) -> false)
                        .withOnAddFilter(map -> !map.getMetadata().getName().equals("not-at-creation"))));
    }

    private static void until(Callable<Boolean> condition) {
        await().until(condition);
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
        replicas.keyBy("name");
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
    void aConfigurationThatWouldBypassThePermitsIsRefused() {
        Maps maps = new Maps("a");
        assertThatThrownBy(() -> replicas.start("a", _ -> {},
                operator -> operator.register(maps, new BaseConfigurationService().getConfigurationFor(maps))))
                .hasMessageContaining("another ConfigurationService");
    }

    @Test
    void anObjectWhoseKeyChangesMovesWhenItsReconciliationHasEnded() throws Exception {
        replicas.keyBy("label:team");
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
