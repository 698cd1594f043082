package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.config.StorageType;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadProcess;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.clusters.ActiveCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Active and passive: two clusters with an API server each, and one store. */
@Timeout(120)
@Tag("long")
class TwoClustersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final SystemTime time = new SystemTime("test-time");
    private final InProcessLeaseStore leases = new InProcessLeaseStore(time);
    private final Side east = new Side("east");
    private final Side west = new Side("west");

    @AfterEach
    void stop() {
        east.close();
        west.close();
        leases.close();
        time.close();
    }

    @Test
    void theOldClustersWorkloadsAreGoneBeforeTheNewOnesAreMade() throws Exception {
        east.start("wait");
        await().atMost(Duration.ofSeconds(60)).until(() -> east.pods().size() == 1);
        // A process that is slow to stop.
        Pod slow = east.pods().getFirst();
        east.cluster.client().resource(slow).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"finalizers\":[\"example.com/slow\"]}}");
        west.start("wait");
        east.controller().handOver(Optional.of("west")).toCompletableFuture().join();

        await().atMost(Duration.ofSeconds(60)).until(() -> west.controller().waitsForCluster()
                .equals(Optional.of("east")) && east.pods().getFirst().getMetadata().getDeletionTimestamp() != null);
        assertThat(west.pods()).isEmpty();
        assertThat(west.spoken).anyMatch(line -> line.contains(
                "waits until cluster east has stopped its workloads; if you are sure that it is off, confirm that with: "
                        + "highlander epoch advance highlander-active-cluster:default --to "));
        east.cluster.client().resource(east.pods().getFirst()).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"finalizers\":null}}");
        await().atMost(Duration.ofSeconds(60)).until(() -> west.pods().size() == 1);
        assertThat(east.pods()).isEmpty();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> east.controller().activeCluster().equals(Optional.of("west")));
        assertThat(Exposition.of(east.metrics.registry())
                .value("cluster_transitions_total{from_cluster=\"east\",to_cluster=\"west\"}")).isEqualTo(1);
    }

    @Test
    void aClusterThatIsCutOffFromTheStoreEndsItsWorkloadsBeforeItIsReplaced() throws Exception {
        east.start("replace");
        await().atMost(Duration.ofSeconds(60)).until(() -> east.pods().size() == 1);
        west.start("replace");
        east.cut = true;
        await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(10)).until(() -> {
            // In this order: what is gone from the east stays gone.
            int there = west.pods().size();
            assertThat(there + east.pods().size()).isLessThan(2);
            return there == 1;
        });
    }

    @Test
    void restartingTheLeaderMovesNothing() throws Exception {
        east.start("wait");
        await().atMost(TIMEOUT).until(() -> east.pods().size() == 1);
        String uid = east.pods().getFirst().getMetadata().getUid();
        west.start("wait");
        east.controller().close();

        await().atMost(TIMEOUT).until(() -> west.controller().waitsForCluster().equals(Optional.of("east")));
        assertThat(west.controller().ownership()).isEmpty();
        assertThat(west.spoken)
                .anyMatch(line -> line.contains("highlander epoch advance highlander-active-cluster:default --to "));
        assertThat(west.controller().workloads().queries().reports()).extracting(report -> report.status().phase())
                .containsExactly(Phase.Unknown);

        east.start("wait");
        await().atMost(TIMEOUT)
                .until(() -> new MarkedObject(east.pods().getFirst()).epoch() > 1);
        await().atMost(TIMEOUT).until(() -> west.controller().trouble().isEmpty());
        assertThat(east.pods()).extracting(pod -> pod.getMetadata().getUid()).containsExactly(uid);
        assertThat(west.pods()).isEmpty();
    }

    @Test
    void aClusterThatIsDeclaredOffIsReplaced() throws Exception {
        east.start("wait");
        await().atMost(TIMEOUT).until(() -> east.pods().size() == 1);
        west.start("wait");
        east.controller().close();
        leases.advance(ActiveCluster.right("default"), new Epoch(100)).toCompletableFuture().join();
        await().atMost(TIMEOUT).until(() -> west.pods().size() == 1);
    }

    @Test
    void aCompletedProcessDoesNotRunAgainInTheOtherCluster() throws Exception {
        east.start("wait");
        await().atMost(TIMEOUT).until(() -> east.pods().size() == 1);
        east.cluster.client().resource(east.pods().getFirst()).subresource("status").patch(
                PatchContext.of(PatchType.JSON_MERGE),
                """
                        {"status": {"phase": "Succeeded", "containerStatuses": [{"name": "main", "image": "busybox", "imageID": "",
                         "ready": false, "restartCount": 0, "state": {"terminated": {"exitCode": 0}}}]}}""");
        await().atMost(TIMEOUT).until(() -> !east.controller().workloads().clusterMoves().runRecords().isEmpty());
        west.start("wait");

        for (Side next : List.of(west, east)) {
            Side last = next == west ? east : west;
            last.controller().handOver(Optional.of(next.name)).toCompletableFuture().join();
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(last.controller().activeCluster()).contains(next.name);
                assertThat(
                        next.cluster.client().resources(WorkloadRecord.class).inNamespace("default").list().getItems())
                        .anyMatch(record -> record.getSpec() != null
                                && !record.getSpec().completion().fingerprint().isEmpty());
                assertThat(next.controller().workloads().queries().reports())
                        .extracting(report -> report.status().phase())
                        .containsExactly(Phase.Completed);
            });
            assertThat(next.pods()).isEmpty();
        }
    }

    @Test
    void theLastControllerToStopMarksTheStatusOfCustomResourcesUnknown() throws Exception {
        east.start("wait");
        KubernetesClient client = east.cluster.client();
        Resource<WorkloadProcess> resource = client.resource(client.getKubernetesSerialization().unmarshal("""
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadProcess
                metadata: {name: q, namespace: default}
                spec: {image: busybox}""", WorkloadProcess.class));
        resource.create();
        Callable<String> reason = () -> Optional.ofNullable(resource.get().getStatus())
                .flatMap(status -> status.condition(Condition.HEALTHY))
                .map(condition -> condition.status() + " " + condition.reason()).orElse("");
        await().atMost(TIMEOUT).until(reason, "False Pending"::equals);
        east.controller().close();
        assertThat(reason.call()).isEqualTo("Unknown NoLeader");
        east.start("wait");
        await().atMost(TIMEOUT).until(reason, "False Pending"::equals);
    }

    /** A cluster with a controller, which may be cut off from the store. */
    private final class Side implements LeaseStore {
        private final String name;
        private final TestCluster cluster = TestCluster.start();
        private final List<String> spoken = new CopyOnWriteArrayList<>();
        private HighlanderMetrics metrics = new HighlanderMetrics(false);
        private CompletableFuture<SingletonController> running = new CompletableFuture<>();
        private volatile boolean cut;

        Side(String name) {
            this.name = name;
        }

        void start(String policy) throws InvalidConfigException {
            if (running.isDone()) {
                metrics = new HighlanderMetrics(false);
                running = new CompletableFuture<>();
            } else {
                CustomResources.definitions().forEach(definition -> cluster.client().resource(definition).create());
            }
            // A hand-over must reach the successor within a part of the lease; a replacement is waited out.
            int ttl = policy.equals("wait") ? 5 : 1;
            HighlanderConfig config = ConfigReader.read("c.yaml", """
                    id: %1$s
                    storageType: redis
                    cluster: {name: %1$s, lossPolicy: %2$s, lossTimeout: %3$ss}
                    workloads: {processes: [{name: p, image: busybox, command: [run]}]}
                    """.formatted(name, policy, 4 * ttl),
                    new ConfigSources(Optional.empty(), Map.of("HIGHLANDER_LEADER_LOCK_TTL", ttl + "s"), Map.of(),
                            "host"))
                    .config();
            running.complete(SingletonController.start(config, false, cluster.client(),
                    new OwnershipStore(this, new KubernetesFence(cluster.client(), "default", "default"),
                            StorageType.REDIS, "", () -> !cut),
                    time, InstantSource.system(), metrics, spoken::add, () -> {}));
        }

        SingletonController controller() {
            return running.join();
        }

        List<Pod> pods() {
            return cluster.client().pods().inNamespace("default").list().getItems();
        }

        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            return cut ? CompletableFuture.failedFuture(new LeaseStoreException("cut off")) : leases.submit(batch);
        }

        @Override
        public Subscription changes(Collection<LeaseName> names, Consumer<LeaseName> listener) {
            return leases.changes(names, listener);
        }

        @Override
        public void close() {
            var _ = running.thenAccept(SingletonController::close);
            cluster.close();
        }
    }
}
