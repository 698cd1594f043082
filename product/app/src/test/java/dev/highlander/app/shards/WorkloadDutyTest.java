package dev.highlander.app.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Workloads;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Highlander's own workloads, divided among workers. */
@Timeout(120)
class WorkloadDutyTest {
    private static final int WORKLOADS = 60;

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();
    private final SystemTime time = new SystemTime("test-time");

    @Test
    void eachWorkloadHasOneControllerAndAnotherTakesOverWithAHigherEpoch() throws Exception {
        CustomResources.definitions().forEach(definition -> client.resource(definition).create());
        ShardConfig config = client.resource(config()).create();
        for (int i = 0; i < WORKLOADS; i++) {
            client.resource(workload(i)).create();
        }
        ManagerSettings settings = new ManagerSettings("none", List.of(), Duration.ofSeconds(1));
        try (ShardManager _ = ShardManager.start(client, settings, ManagerListener.NONE, time, InstantSource.system());
                ShardWorker _ = worker(config, "a")) {
            Map<String, Long> epochs;
            try (ShardWorker _ = worker(config, "b")) {
                await().atMost(Duration.ofSeconds(40))
                        .until(() -> pods().size() == WORKLOADS && controllers().keySet().equals(Set.of("a", "b")));
                epochs = epochs();
            }
            // The remaining worker takes over the other's workloads, and its own stay unchanged.
            await().atMost(Duration.ofSeconds(40)).until(() -> controllers().keySet().equals(Set.of("a")));
            assertThat(pods()).hasSize(WORKLOADS);
            assertThat(epochs()).allSatisfy((pod, epoch) -> assertThat(epoch).isGreaterThanOrEqualTo(epochs.get(pod)));
        } finally {
            time.close();
            cluster.close();
        }
    }

    private List<Pod> pods() {
        return client.pods().inNamespace("default").list().getItems();
    }

    private Map<String, Long> controllers() {
        return pods().stream().collect(Collectors
                .groupingBy(pod -> pod.getMetadata().getLabels().get(Marks.CONTROLLER_ID), Collectors.counting()));
    }

    private Map<String, Long> epochs() {
        return pods().stream().collect(Collectors.toMap(pod -> pod.getMetadata().getName(),
                pod -> Long.parseLong(pod.getMetadata().getAnnotations().get(Marks.EPOCH))));
    }

    private ShardWorker worker(ShardConfig config, String name) {
        Identity identity = new Identity("default", "fleet", name, "", "");
        ShardConfigSpec wanted = config.read(new Problems()).orElseThrow();
        InstantSource clock = InstantSource.system();
        return ShardWorker.startDuty(client,
                new ShardWorker.Place(identity, config, wanted, Duration.ofSeconds(20)), tenure -> new WorkloadDuty(
                        client, identity, new Workloads("fleet"), wanted.healthCheckInterval(), tenure, time, clock),
                time, clock);
    }

    private static ShardConfig config() throws IOException {
        ShardConfig config = new ShardConfig();
        config.setMetadata(new ObjectMetaBuilder().withName("fleet").withNamespace("default").build());
        config.setSpec((ObjectNode) new ObjectMapper().readTree("""
                {"keyBy": "namespace/name", "healthCheckInterval": "8s", "workers": {"managed": false},
                 "processor": {"workloads": {"tenant": "fleet"}}}
                """));
        return config;
    }

    private static GenericKubernetesResource workload(int number) {
        GenericKubernetesResource workload = new GenericKubernetesResource();
        workload.setApiVersion("highlander.plexobject.io/v1");
        workload.setKind("WorkloadProcess");
        workload.setMetadata(new ObjectMetaBuilder().withName("one-" + number).withNamespace("default")
                .withLabels(Map.of(Marks.TENANT, "fleet")).build());
        workload.setAdditionalProperty("spec",
                Map.of("image", "busybox", "script", Map.of("commands", List.of("sleep infinity"))));
        return workload;
    }
}
