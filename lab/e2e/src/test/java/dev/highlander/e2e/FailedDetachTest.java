package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static dev.highlander.e2e.DiskCluster.FAULTY_NODE;
import static dev.highlander.e2e.DiskCluster.SAFE_NODE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.csi.Disk;
import dev.highlander.e2e.csi.Mode;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** After a failed detach Kubernetes attaches the disk to the next pod's node, and this driver does not refuse. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.NODES)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class FailedDetachTest {
    private static final String VALUES = "{replicaCount: 1, nodeSelector: {kubernetes.io/hostname: %s}, guard: {fencingDrivers: [%s]}}"
            .formatted(SAFE_NODE, Mode.PERMISSIVE.driver());

    private final Cluster cluster;
    private final TestNamespace namespace;
    private final Release release;
    private final DiskCluster disks;

    FailedDetachTest(Cluster cluster) {
        this.cluster = cluster;
        namespace = new TestNamespace(cluster, "detach");
        release = Release.install(cluster, namespace.name(), VALUES);
        disks = new DiskCluster(cluster);
    }

    @AfterEach
    void remove() throws IOException {
        try (namespace; Closeable _ = release::uninstall; disks) {
            release.controllers().assertNoCrashOrDenial();
        }
    }

    @Test
    void theSuccessorMountsOnlyAfterTheDetachDespiteADrainATaintAndAnUninstall() {
        DiskWriter writer = DiskWriter.onNewDisk(namespace, disks, "writer", Mode.PERMISSIVE);
        Disk disk = writer.disk();
        String guarded = namespace.injectWith(Release.IMAGE, writer.manifest());
        disks.awaitDriver();
        disks.onlyOn(FAULTY_NODE, () -> {
            release.apply(guarded);
            await("the pod has a node").until(writer::hasNode);
        });
        writer.awaitFirstWriteOn(FAULTY_NODE);

        disk.setBusy(true);
        try {
            disks.fault("cut");
            System.out.println(writer.awaitWarning("DetachPending", Mode.DETACH_ERROR));
            drainTheLostNode();
            assertHeld(writer);

            cluster.kubectl("taint node " + FAULTY_NODE + " example.com/repair:NoExecute");
            Command.run("", List.of("helm", "uninstall", release.name(), "--wait", "-n",
                    release.controllers().namespace())).succeeded();
            cluster.kubectl("wait --for=delete --timeout=2m pods --all -n " + release.controllers().namespace());
            assertThat(holds()).singleElement().matches(hold -> !hold.isMarkedForDeletion());
            drainTheLostNode();
            // The scheduler of 1.34 would overlook the loss of the marker, but it tries a new pod at once.
            cluster.kubectl("delete pod writer-0 -n " + namespace.name());
            assertHeld(writer);
        } finally {
            disk.setBusy(false);
            cluster.tryKubectl("taint node " + FAULTY_NODE + " example.com/repair-");
            cluster.kubectl("uncordon " + FAULTY_NODE);
        }

        Release.install(cluster, namespace.name(), VALUES);
        await("the successor writes").until(() -> writer.starts().contains(SAFE_NODE));
        assertThat(disk.hazards()).isEmpty();
        writer.assertNoRecordLost();
        assertThat(holds()).isEmpty();
    }

    /** No pod of a lost node ever confirms its end. */
    private void drainTheLostNode() {
        System.out.println(cluster.kubectl("drain " + FAULTY_NODE
                + " --force --ignore-daemonsets --delete-emptydir-data --skip-wait-for-delete-timeout=1 --timeout=1m"));
    }

    private void assertHeld(DiskWriter writer) {
        await("the disk is attached to the old node alone").during(Duration.ofSeconds(20)).untilAsserted(() -> {
            assertThat(writer.hasNode()).as("the successor has a node").isFalse();
            assertThat(writer.disk().events()).extracting(Disk.Event::node).containsOnly(FAULTY_NODE);
        });
    }

    private List<Pod> holds() {
        return cluster.client().pods().inNamespace(namespace.name())
                .withLabel("highlander.plexobject.io/lost-node", "hold").list().getItems();
    }
}
