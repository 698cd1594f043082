package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.csi.Mode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * On three nodes with the documented install, the node of the leading controller is cut off, whichever that is. It keeps running
 * while clients send requests to the Services of its pods: a declared and an injected holder with a standby
 * each, and a labelled {@link Database} whose volume has to move. A {@link DiskWriter} on a volume that nothing fences has to stay. A guarded
 * program on another node has to run on.
 */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.CORE)
@Tag(EndToEnd.THREE_NODES)
@Order(EndToEnd.AFTER_SHARED)
@Isolated
class NodeCutTest {
    /** Three default leases. Without the guard, Kubernetes replaces the pod after more than five minutes. */
    private static final Duration LONGEST_OUTAGE = Duration.ofSeconds(45);

    private final Cluster cluster;
    private final Release release;
    private final String cutNode;

    private record Guarded(String namespace, String name, Witness witness, ServiceClient client) {}

    NodeCutTest(Cluster cluster) {
        this.cluster = cluster;
        this.release = Release.installAsDocumented(cluster);
        this.cutNode = release.controllers().leaderNode();
    }

    @Test
    void everyWorkloadServesAgainAndNoProgramRunsTwice() throws Exception {
        assertThat(cluster.nodes()).as("the nodes that scripts/e2e starts for this test").hasSize(3);
        release.controllers().awaitSpread();
        String otherNode = DiskCluster.otherThan(cutNode);
        Witness bystander = new Witness(cluster);
        Witness declared = new Witness(cluster);
        Witness injected = new Witness(cluster);
        try (TestNamespace namespace = new TestNamespace(cluster, "node-cut");
                Database database = Database.labelledOn(cluster, cutNode)) {
            DiskWriter unfenced = DiskWriter.onNewDisk(database.namespace(), database.disks(), "unfenced",
                    Mode.NO_ATTACH);
            cluster.apply(namespace.name(),
                    namespace.inject(EpochService.statefulSet("bystander", bystander, otherNode)));
            await("the bystander has its node").until(() -> namespace.pods("bystander").stream()
                    .anyMatch(pod -> otherNode.equals(pod.getSpec().getNodeName())));
            // The standbys stay pending meanwhile, so all other holders are on the node that is cut off.
            cluster.onlyOn(cutNode, () -> {
                release.apply(EpochService.workload("declared", declared, true));
                cluster.apply(namespace.name(), namespace.inject(EpochService.deployment("injected", injected, true)));
                database.deploy(unfenced.manifest());
                await("the holders")
                        .until(() -> declared.starts() == 1 && injected.starts() == 1 && unfenced.hasNode());
            });
            try (ServiceClient first = new ServiceClient(new EpochService(cluster, release.namespace(), "declared"));
                    ServiceClient second = new ServiceClient(new EpochService(cluster, namespace.name(), "injected"))) {
                assertFailover(List.of(new Guarded(release.namespace(), "declared", declared, first),
                        new Guarded(namespace.name(), "injected", injected, second)), database, unfenced);
            }
            database.assertIntact();
            assertThat(database.node()).isNotEqualTo(cutNode);
            assertThat(bystander.starts()).as("starts of the program on another node").isOne();
            await("the writer resumes in place").until(() -> unfenced.starts().size() > 1);
            unfenced.assertNotMoved();
        }
    }

    private void assertFailover(List<Guarded> workloads, Database database, DiskWriter unfenced) {
        for (Guarded workload : workloads) {
            await("a holder and a standby of " + workload.name)
                    .until(() -> workload.client.responses() > 0 && hasTwoReadyPods(workload));
            assertThat(holderNodes(workload)).containsExactly(cutNode);
            cluster.awaitWitnesses(workload.namespace, 3);
        }
        database.awaitCommits();
        unfenced.awaitFirstWriteOn(cutNode);
        List<String> uids = workloads.stream().flatMap(workload -> readyPods(workload).stream())
                .map(pod -> pod.getMetadata().getUid()).toList();

        Outage outage = database.fault("node cut", "cut");
        try {
            await("responses of the standbys")
                    .until(() -> workloads.stream().allMatch(workload -> workload.client.epochs().size() > 1));
            outage.awaitEnd();
            unfenced.awaitWarning("UnfencedVolume", "accept-late-writes");
            unfenced.assertNotMoved();
        } finally {
            cluster.script("reconnect", List.of(cutNode));
        }

        // A node that returns must not resume its programs, or get requests again. It has caught up when it has unmounted the disk.
        database.disks().awaitOnlyOn(database.disk(), database.node());
        for (Guarded workload : workloads) {
            await("the old holder of " + workload.name + " is a standby, or replaced by one")
                    .until(() -> hasTwoReadyPods(workload)
                            && readyPods(workload).stream().anyMatch(pod -> isBack(pod, uids)));
            int responses = workload.client.responses();
            await("more responses").until(() -> workload.client.responses() > responses + 10);
            System.out.printf("%s: %d responses of the epochs %s, longest gap %d ms%n", workload.name,
                    workload.client.responses(), workload.client.epochs(), workload.client.longestGap().toMillis());
        }
        assertThat(workloads).allSatisfy(workload -> {
            assertThat(workload.client.epochs()).as("epochs that the client saw").hasSize(2).isSorted();
            assertThat(workload.client.longestGap()).isLessThan(LONGEST_OUTAGE);
            assertThat(workload.witness.starts()).as("instances with heartbeats").isEqualTo(2);
            assertThat(workload.witness.overlaps()).as("interleaved heartbeats").isZero();
            assertThat(holderNodes(workload)).singleElement().isNotEqualTo(cutNode);
        });
    }

    /** Whether a pod is new, or the kubelet that was cut off has reported its restart after the gate's kill. */
    private boolean isBack(Pod pod, List<String> uidsBeforeCut) {
        return !uidsBeforeCut.contains(pod.getMetadata().getUid())
                || (cutNode.equals(pod.getSpec().getNodeName()) && Cluster.restarts(pod) > 0);
    }

    private boolean hasTwoReadyPods(Guarded workload) {
        return readyPods(workload).size() == 2;
    }

    private List<Pod> readyPods(Guarded workload) {
        return cluster.pods(workload.namespace, "app=" + workload.name).stream()
                .filter(pod -> Readiness.isPodReady(pod) && !pod.isMarkedForDeletion()).toList();
    }

    private List<String> holderNodes(Guarded workload) {
        return cluster.pods(workload.namespace, "highlander.plexobject.io/role=holder,app=" + workload.name).stream()
                .map(pod -> pod.getSpec().getNodeName()).toList();
    }
}
