package dev.highlander.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replicas and their manager before a real API server. */
@Timeout(120)
@Tag("long")
class ShardedReconcilerTest {
    private static final int OBJECTS = 40;
    private static final String BY = "by";

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient person = cluster.client();
    private final SystemTime time = new SystemTime("test-time");

    @BeforeEach
    void begin() {
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> person.resource(definition).create());
    }

    @AfterEach
    void end() {
        time.close();
        cluster.close();
    }

    private Config connection() throws Exception {
        return Config.fromKubeconfig(cluster.kubeconfig().toFile());
    }

    private ShardedReconciler start(String name) throws Exception {
        return ShardedReconciler.start(Replica.of("maps", connection()).named(name), ConfigMap.class, (map, turn) -> {
            if (!name.equals(map.getData().get(BY))) {
                turn.client().resource(new ConfigMapBuilder(map).addToData(BY, name).build()).update();
            }
        });
    }

    private Map<String, Long> owners() {
        return person.configMaps().withLabel("app", "test").list().getItems().stream().collect(
                Collectors.groupingBy(map -> map.getData().getOrDefault(BY, "nobody"), Collectors.counting()));
    }

    @Test
    void replicasShareAndTakeOver() throws Exception {
        for (int i = 0; i < OBJECTS; i++) {
            person.resource(new ConfigMapBuilder().withNewMetadata().withName("map-" + i)
                    .withLabels(Map.of("app", "test")).endMetadata().withData(Map.of("a", "b")).build()).create();
        }
        try (ShardManager _ = ShardManager.start(person,
                new ManagerSettings("none", List.of(), Duration.ofMillis(200)), ManagerListener.NONE, time,
                InstantSource.system()); ShardedReconciler _ = start("a")) {
            await().until(() -> owners().equals(Map.of("a", (long) OBJECTS)));
            ShardedReconciler second = start("b");
            await().until(() -> owners().keySet().equals(Set.of("a", "b")));
            second.close();
            await().until(() -> owners().equals(Map.of("a", (long) OBJECTS)));
        }
        ShardConfig made = person.resources(ShardConfig.class).inNamespace("default").withName("maps").get();
        assertThat(made.getSpec().toString()).contains("\"managed\":false", "\"kind\":\"ConfigMap\"");
    }

    @Test
    void rejectsWritesOfReplacedShardHolder() throws Exception {
        ShardInstance shard = new ShardInstance();
        shard.setMetadata(new ObjectMetaBuilder().withName("mine").withNamespace("default").build());
        shard.setSpec(new ShardInstanceSpec("mine", "maps", 1, "me", null, List.of(), List.of(), List.of()));
        shard = person.resource(shard).create();
        ConfigMap map = new ConfigMapBuilder().withNewMetadata().withName("map").withNamespace("default").endMetadata()
                .build();
        try (KubernetesClient mine = showing("default/mine", "me"); KubernetesClient wrong = showing("mine", "me")) {
            map = mine.resource(map).create();
            shard.setSpec(new ShardInstanceSpec("mine", "maps", 2, "other", null, List.of(), List.of(), List.of()));
            person.resource(shard).update();
            ConfigMap late = new ConfigMapBuilder(map).withData(Map.of("a", "b")).build();
            assertThatThrownBy(() -> mine.resource(late).update())
                    .hasMessageContaining("shard default/mine was taken from this process");
            assertThat(mine.configMaps().inNamespace("default").withName("map").get()).as("it may look").isNotNull();
            assertThatThrownBy(() -> wrong.resource(late).update()).hasMessageContaining("expected namespace/name");
        }
    }

    private KubernetesClient showing(String shard, String holder) throws Exception {
        return new KubernetesClientBuilder().withConfig(new ConfigBuilder(connection())
                .withCustomHeaders(Map.of(FencedWrites.SHARD, shard, FencedWrites.HOLDER, holder)).build()).build();
    }
}
