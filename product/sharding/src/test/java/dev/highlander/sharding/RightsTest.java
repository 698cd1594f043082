package dev.highlander.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.Processor;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The permissions in {@code deploy/shards} suffice for a manager to deploy workers, and those it grants suffice for the
 * workers.
 */
@Timeout(120)
@Tag("integration")
class RightsTest {
    private static final Path MANIFEST = Path.of("..", "..", "deploy", "shards", "manager.yaml");

    @Test
    void managerAndWorkersRunWithOnlyTheirGrantedRights() throws Exception {
        try (TestCluster cluster = TestCluster.start(); SystemTime time = new SystemTime("test-time")) {
            KubernetesClient person = cluster.client();
            install(person);
            person.resource(new ConfigMapBuilder().withNewMetadata().withName("one").withNamespace("default")
                    .endMetadata().build()).create();
            ShardConfig config = person.resource(config()).create();

            KubernetesClient manager = cluster.client("system:serviceaccount:shard-manager:shard-manager",
                    "system:serviceaccounts");
            ManagerSettings settings = new ManagerSettings("none", List.of("worker"), Duration.ofMillis(100));
            Set<String> seen = ConcurrentHashMap.newKeySet();
            try (ShardManager _ = ShardManager.start(manager, settings, ManagerListener.NONE, time,
                    InstantSource.system())) {
                await().until(
                        () -> person.apps().statefulSets().inNamespace("default").withName("keys").get() != null);
                KubernetesClient own = cluster.client("system:serviceaccount:default:keys", "system:serviceaccounts");
                Processor noting = task -> seen.add(task.name());
                try (ShardWorker _ = ShardWorker.start(own,
                        new ShardWorker.Place(new Identity("default", "keys", "keys-0", "", ""), config,
                                config.read(new Problems()).orElseThrow(), Duration.ofSeconds(1)),
                        noting, time, InstantSource.system())) {
                    await().until(() -> seen.contains("ConfigMap/default/one"));
                }
                assertThatThrownBy(() -> own.secrets().inNamespace("default").list())
                        .isInstanceOfSatisfying(KubernetesClientException.class,
                                refusal -> assertThat(refusal.getCode()).isEqualTo(403));
            }
        }
    }

    @Tag("integration")
    @ParameterizedTest
    @ValueSource(strings = {"", "  keyBy: label:team\n  migration: {statePreserving: true}"})
    void aConfigThatSelectsNothingFinishesItsMovesAndSaysSo(String moreFields) throws Exception {
        try (TestCluster cluster = TestCluster.start(); SystemTime time = new SystemTime("test-time")) {
            KubernetesClient person = cluster.client();
            install(person);
            ShardConfig config = person.resource(person.getKubernetesSerialization().unmarshal("""
                    apiVersion: shard.io/v1
                    kind: ShardConfig
                    metadata: {name: keys, namespace: default}
                    spec:
                      minShards: 2
                      maxShards: 10
                      scaleUpThreshold: 0.8
                      scaleDownThreshold: 0.3
                      loadBalanceStrategy: "consistent-hash"
                      healthCheckInterval: "30s"
                      resources:
                        requests: {cpu: "200m", memory: "256Mi"}
                        limits: {cpu: "500m", memory: "512Mi"}
                    """ + moreFields, ShardConfig.class)).create();
            try (ShardManager _ = ShardManager.start(
                    cluster.client("system:serviceaccount:shard-manager:shard-manager", "system:serviceaccounts"),
                    new ManagerSettings("none", List.of("worker"), Duration.ofMillis(100)), ManagerListener.NONE, time,
                    InstantSource.system());
                    ShardWorker first = worker(cluster, config, "keys-0", time);
                    ShardWorker second = worker(cluster, config, "keys-1", time)) {
                awaitBalanced(person, config, List.of(first, second));
                person.resources(ShardConfig.class).inNamespace("default").withName("keys")
                        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"minShards\":3}}");

                try (ShardWorker third = worker(cluster, config, "keys-2", time)) {
                    awaitBalanced(person, config, List.of(first, second, third));
                }
            }
        }
    }

    private static void awaitBalanced(KubernetesClient person, ShardConfig config, List<ShardWorker> workers) {
        await().untilAsserted(() -> {
            // The test cluster has no StatefulSet controller.
            var set = person.apps().statefulSets().inNamespace("default").withName("keys");
            set.subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"status\":{\"observedGeneration\":%s,\"replicas\":3,\"updatedReplicas\":3}}"
                            .formatted(set.require().getMetadata().getGeneration()));
            assertThat(workers).noneMatch(worker -> worker.tenure().owned().isEmpty());
            assertThat(person.resource(config).require().statusOrUnknown().conditions())
                    .anyMatch(condition -> condition.reason().equals("Balanced")
                            && condition.message().contains("spec.sharded"));
        });
    }

    private static ShardWorker worker(TestCluster cluster, ShardConfig config, String name, SystemTime time) {
        await()
                .until(() -> cluster.client().apps().statefulSets().inNamespace("default").withName("keys")
                        .get() != null);
        return ShardWorker.start(cluster.client("system:serviceaccount:default:keys", "system:serviceaccounts"),
                new ShardWorker.Place(new Identity("default", "keys", name, "", ""), config,
                        config.read(new Problems()).orElseThrow(), Duration.ZERO),
                time, InstantSource.system());
    }

    private static void install(KubernetesClient person) throws IOException {
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> person.resource(definition).create());
        try (InputStream manifest = Files.newInputStream(MANIFEST)) {
            person.load(manifest).items().forEach(object -> person.resource(object).create());
        }
    }

    private static ShardConfig config() throws IOException {
        ShardConfig config = new ShardConfig();
        config.setMetadata(new ObjectMetaBuilder().withName("keys").withNamespace("default").build());
        config.setSpec((ObjectNode) new ObjectMapper().readTree("""
                {"healthCheckInterval": "5s", "sharded": [{"apiVersion": "v1", "kind": "ConfigMap"}]}
                """));
        return config;
    }
}
