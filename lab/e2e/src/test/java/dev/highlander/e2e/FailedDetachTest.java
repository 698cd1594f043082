package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static dev.highlander.e2e.DiskCluster.FAULTY_NODE;
import static dev.highlander.e2e.DiskCluster.SAFE_NODE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.csi.Disk;
import dev.highlander.e2e.csi.Mode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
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
    private final TestNamespace namespace;
    private final Release release;
    private final DiskCluster disks;

    FailedDetachTest(Cluster cluster) {
        namespace = new TestNamespace(cluster, "detach");
        release = Release.install(cluster, namespace.name(),
                "{replicaCount: 1, nodeSelector: {kubernetes.io/hostname: %s}, guard: {fencingDrivers: [%s]}}"
                        .formatted(SAFE_NODE, Mode.PERMISSIVE.driver()));
        disks = new DiskCluster(cluster);
    }

    @AfterEach
    void remove() throws IOException {
        try (namespace; Closeable _ = release::uninstall; disks) {
            release.controllers().assertNoCrashOrDenial();
        }
    }

    @Test
    void theSuccessorMountsOnlyAfterTheOldNodeHasBeenCutOff() {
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
            await("the disk is attached to the old node alone").during(Duration.ofSeconds(20))
                    .untilAsserted(
                            () -> assertThat(disk.events()).extracting(Disk.Event::node).containsOnly(FAULTY_NODE));
        } finally {
            disk.setBusy(false);
        }

        await("the successor writes").until(() -> writer.starts().contains(SAFE_NODE));
        assertThat(disk.hazards()).isEmpty();
        writer.assertNoRecordLost();
    }
}
