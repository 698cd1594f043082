package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.connect.KubernetesClients;
import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.config.StorageType;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.FaultProxy;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.KubernetesFence;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two controllers with one store, of which the leader loses its connection to the API server. */
@Tag("long")
class UnreachableClusterTest {
    private static final Duration LONG = Duration.ofSeconds(90);

    private final SystemTime time = new SystemTime("test-time");
    private final InProcessLeaseStore leases = new InProcessLeaseStore(time);

    @Test
    void theLeaderYieldsToAStandbyAndIsACandidateAgainOnceItsNetworkIsBack() throws Exception {
        try (time;
                leases;
                TestCluster cluster = TestCluster.start();
                FaultProxy network = new FaultProxy(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.url().getPort()));
                KubernetesClient client = KubernetesClients.open(
                        new ConfigBuilder(Kubeconfigs.read(cluster.kubeconfig()))
                                .withMasterUrl("https://127.0.0.1:" + network.port()).withRequestRetryBackoffLimit(0)
                                .build(),
                        Duration.ofSeconds(5))) {
            Definitions.install(cluster.client(), CustomResources.GROUP);
            try (SingletonController a = start("a", client)) {
                await().atMost(LONG).until(() -> a.ownership().isPresent());
                try (SingletonController b = start("b", cluster.client())) {
                    network.silence(FaultProxy.Direction.values());

                    await().atMost(LONG).until(() -> b.ownership().isPresent() && a.unreachable().isPresent());
                    assertThat(a.ownership()).isEmpty();
                    network.heal();
                }
                await().atMost(LONG).until(() -> a.ownership().isPresent() && a.unreachable().isEmpty());
            }
        }
    }

    private SingletonController start(String id, KubernetesClient client) throws InvalidConfigException {
        HighlanderConfig config = ConfigReader.read("c.yaml", "id: " + id + "\nstorageType: lease\n",
                new ConfigSources(Optional.empty(), Map.of("HIGHLANDER_LEADER_LOCK_TTL", "5s"), Map.of(), "host"))
                .config();
        return SingletonController.start(config, true, client,
                new OwnershipStore(leases, new KubernetesFence(client, "default", "default"), StorageType.LEASE, "",
                        () -> true),
                time, InstantSource.system(), new HighlanderMetrics(false), _ -> {}, () -> {});
    }
}
