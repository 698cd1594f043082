package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.controller.shards.ShardWatch;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.Readiness;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ControllerViewTest {
    @Test
    void statusIsUnknownWhileTheClusterStoresNothing() throws Exception {
        HighlanderConfig config = ConfigReader
                .read("c.yaml", "{storageType: memory, workloads: {processes: [{name: p, image: i, command: [run]}]}}",
                        new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host"))
                .config();
        AtomicReference<Optional<String>> trouble = new AtomicReference<>(Optional.empty());
        InstantSource clock = InstantSource.system();
        try (SystemTime time = new SystemTime("test-time"); TestCluster cluster = TestCluster.start()) {
            CustomResources.definitions().forEach(definition -> cluster.client().resource(definition).create());
            try (OwnershipStore store = OwnershipStores.open(config, cluster::client, time, clock);
                    SingletonController controller = SingletonController.start(config, true, cluster.client(), store,
                            time, clock,
                            new HighlanderMetrics(false), _ -> {}, () -> {});
                    RecentEvents events = new RecentEvents(cluster.client(), clock, RecentEvents.Scope.ALL, _ -> {});
                    ShardWatch shards = new ShardWatch(cluster.client(), clock, () -> {})) {
                ControllerView view = new ControllerView(config, controller, events, shards, trouble::get, clock);
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> view.workloads().stream().anyMatch(shown -> shown.phase().equals("Pending")));

                trouble.set(Optional.of("the disk is full"));

                assertThat(view.workloads()).singleElement().satisfies(shown -> {
                    assertThat(shown.phase()).isEqualTo("Unknown");
                    assertThat(shown.lastError()).endsWith("the disk is full");
                });
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "lease"})
    void readinessNamesAMissingNamespaceUntilItIsCreated(String storageType) throws Exception {
        HighlanderConfig config = ConfigReader
                .read("c.yaml",
                        "{tenant: tenant-a, namespace: tenant-a, workloads: {}, storageType: " + storageType + "}",
                        new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host"))
                .config();
        InstantSource clock = InstantSource.system();
        try (SystemTime time = new SystemTime("test-time"); TestCluster cluster = TestCluster.start()) {
            CustomResources.definitions().forEach(definition -> cluster.client().resource(definition).create());
            try (OwnershipStore store = OwnershipStores.open(config, cluster::client, time, clock);
                    SingletonController controller = SingletonController.start(config, true, cluster.client(), store,
                            time, clock, new HighlanderMetrics(false), _ -> {}, () -> {});
                    RecentEvents events = new RecentEvents(cluster.client(), clock, RecentEvents.Scope.ALL, _ -> {});
                    ShardWatch shards = new ShardWatch(cluster.client(), clock, () -> {})) {
                ControllerView view = new ControllerView(config, controller, events, shards, Optional::empty, clock);
                await().atMost(Duration.ofSeconds(60)).untilAsserted(
                        () -> assertThat(view.readiness().reason()).containsPattern("namespaces? .?tenant-a"));

                cluster.client().resource("apiVersion: v1\nkind: Namespace\nmetadata: {name: tenant-a}").create();

                await().atMost(Duration.ofSeconds(60)).until(() -> view.readiness().equals(Readiness.READY));
            }
        }
    }
}
