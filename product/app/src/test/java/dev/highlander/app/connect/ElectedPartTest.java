package dev.highlander.app.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two processes that could both be the scheduler, over a real connection. */
@Tag("integration")
class ElectedPartTest {
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final SystemTime time = new SystemTime("elected-part-test");
    private final TestCluster cluster = TestCluster.start();
    private final List<String> announced = new CopyOnWriteArrayList<>();
    /** The client of each term, in order. They stay open, like that of a paused process. */
    private final List<KubernetesClient> acting = new CopyOnWriteArrayList<>();
    private KubernetesClient client;

    @BeforeEach
    void connect() throws IOException {
        client = new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(cluster.kubeconfig().toFile())).build();
    }

    @AfterEach
    void close() {
        acting.forEach(KubernetesClient::close);
        client.close();
        cluster.close();
        time.close();
    }

    private ElectedPart candidate(String id) {
        return ElectedPart.start("kube-scheduler", Duration.ofSeconds(12), id, client, this::keepClient, time,
                InstantSource.system(),
                announced::add);
    }

    private static ConfigMap map(String name) {
        return new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace("default").endMetadata().build();
    }

    @Test
    void theStandbyTakesOverWhenTheLeaderStops() {
        ElectedPart first = candidate("a");
        await().atMost(BOUND).until(() -> announced.size() == 1);
        try (ElectedPart _ = candidate("b")) {
            first.close();
            await().atMost(BOUND).until(() -> announced.size() == 3);
        }
        assertThat(announced).startsWith("a acts as kube-scheduler with epoch 1", "a acts as kube-scheduler no more",
                "b acts as kube-scheduler with epoch 2");
    }

    @Test
    void theLeaseHasTheGivenTtl() {
        try (ElectedPart _ = candidate("a")) {
            await().atMost(BOUND).until(() -> announced.size() == 1);

            assertThat(client.leases().inNamespace(ElectedPart.NAMESPACE).withName("kube-scheduler").require().getSpec()
                    .getLeaseDurationSeconds()).isEqualTo(12);
        }
    }

    @Test
    void aReplacedLeadersWritesAreRejected() {
        try (ElectedPart _ = candidate("a")) {
            await().atMost(BOUND).until(() -> acting.size() == 1);
            acting.getFirst().resource(map("before")).create();
        }
        try (ElectedPart _ = candidate("b")) {
            await().atMost(BOUND).until(() -> acting.size() == 2);
            assertThatThrownBy(() -> acting.getFirst().resource(map("late")).create())
                    .isInstanceOfSatisfying(KubernetesClientException.class,
                            refused -> assertThat(refused.getCode()).isEqualTo(403))
                    .hasMessageContaining("epoch 1 of lease kube-system/kube-scheduler is stale: epoch 2 has begun");
            acting.getLast().resource(map("after")).create();
        }
        assertThat(client.configMaps().inNamespace("default").list().getItems())
                .extracting(found -> found.getMetadata().getName()).contains("before", "after").doesNotContain("late");
    }

    @Test
    void aLeaderFromAnotherStoreIsFencedEvenIfThatStoreLosesItsData() {
        try (ElectedPart _ = candidateInEmptyStore("a")) {
            await().atMost(BOUND).until(() -> !acting.isEmpty());
        }
        acting.getLast().resource(map("before")).create();
        KubernetesClient deposed = acting.getLast();
        try (ElectedPart _ = candidateInEmptyStore("b")) {
            await().atMost(BOUND).until(() -> announced.getLast().startsWith("b acts as kube-scheduler with"));
        }

        assertThatThrownBy(() -> deposed.resource(map("late")).create()).hasMessageContaining("is stale")
                .hasMessageContaining("held by b");
        acting.getLast().resource(map("after")).create();
    }

    @Test
    void aLeaderFromAnotherStoreGetsAboveAnEpochThatTheLeaseWasGiven() {
        try (ElectedPart _ = candidateInEmptyStore("a")) {
            await().atMost(BOUND).until(() -> !announced.isEmpty());
            client.leases().inNamespace(ElectedPart.NAMESPACE).withName("kube-scheduler")
                    .edit(lease -> lease.edit().editSpec().withLeaseTransitions(40).endSpec().build());

            await().atMost(BOUND).until(() -> acting.size() > 1);
        }

        assertThat(announced).contains("a acts as kube-scheduler no more");
        acting.getLast().resource(map("after")).create();
    }

    private ElectedPart candidateInEmptyStore(String id) {
        return ElectedPart.startOn(
                LeaseManager.over(new InProcessLeaseStore(time), time)
                        .with(config -> config.ttl(Duration.ofSeconds(1))),
                "kube-scheduler", id, client, this::keepClient, time, announced::add);
    }

    private AutoCloseable keepClient(KubernetesClient fenced) {
        acting.add(new KubernetesClientBuilder().withConfig(fenced.getConfiguration()).build());
        return () -> {};
    }
}
