package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.csi.CsiDriver;
import dev.highlander.e2e.csi.Disk;
import dev.highlander.e2e.csi.Mode;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** A cluster of two or more nodes with the tests' CSI driver. Closing it ends any fault of the faulty node, and removes the disks' pods. */
final class DiskCluster implements AutoCloseable {
    /** Never hit by a fault, unless a test names its own faulty node. */
    static final String SAFE_NODE = Cluster.NODE;
    static final String FAULTY_NODE = "node-2";
    /** For every pod that uses a disk, and its owner. {@code scripts/e2e} removes them by it if the JVM is killed. */
    static final String LABEL = "e2e-disk";

    private final Cluster cluster;
    private final String faultyNode;
    private final CsiDriver driver;
    private final List<Disk> disks = new ArrayList<>();

    DiskCluster(Cluster cluster) {
        this(cluster, FAULTY_NODE);
    }

    DiskCluster(Cluster cluster, String faultyNode) {
        this.faultyNode = faultyNode;
        assertThat(cluster.nodes()).as("the nodes of scripts/kubernetes up --nodes 2")
                .contains(SAFE_NODE, FAULTY_NODE);
        this.cluster = cluster;
        driver = new CsiDriver(cluster.client(), cluster.folder(), cluster.nodes(), InstantSource.system());
    }

    /** A name that contains that of the test's namespace is unique in a cluster that was kept. */
    Disk createDisk(String name, Mode mode, String accessMode) {
        disks.add(driver.createDisk(name, mode, accessMode));
        return disks.getLast();
    }

    String faultyNode() {
        return faultyNode;
    }

    void awaitDriver() {
        await("the kubelets have registered the CSI driver").until(driver::isRegistered);
    }

    /** Runs {@code scripts/kubernetes VERB} for the faulty node. */
    void fault(String verb) {
        cluster.script(verb, List.of(faultyNode));
    }

    /** Runs an action while new pods can go to this node only. */
    void onlyOn(String node, Runnable action) {
        cluster.onlyOn(node, action);
    }

    List<VolumeAttachment> attachments(Disk disk) {
        return cluster.client().resources(VolumeAttachment.class).list().getItems().stream()
                .filter(found -> disk.name().equals(found.getSpec().getSource().getPersistentVolumeName())).toList();
    }

    /** Waits until both nodes are ready, and the other one has nothing left of the disk. */
    void awaitOnlyOn(Disk disk, String node) {
        cluster.kubectl("wait --for=condition=Ready --timeout=3m nodes --all");
        String other = node.equals(faultyNode) ? SAFE_NODE : faultyNode;
        await("the disk is on " + node + " only").untilAsserted(() -> {
            assertThat(attachments(disk)).extracting(found -> found.getSpec().getNodeName()).containsExactly(node);
            assertThat(disk.attachedTo()).contains(node);
            assertThat(disk.mountsOn(other)).as("mounts on " + other).isEmpty();
            assertThat(disk.loopDevices()).hasSize(1);
            assertThat(cluster.kubectl("get node " + other + " -o",
                    "jsonpath={.status.volumesInUse} {.status.volumesAttached}")).doesNotContain(disk.name() + '"');
        });
    }

    static String otherThan(String node) {
        return node.equals(SAFE_NODE) ? FAULTY_NODE : SAFE_NODE;
    }

    @Override
    public void close() {
        try (driver) {
            if (cluster.isRunning(faultyNode)) {
                fault("thaw");
                fault("reconnect");
            } else {
                fault("boot");
            }
            cluster.kubectl("delete statefulsets,pods -A --wait=false -l " + LABEL);
            await("the disks are released").untilAsserted(() -> assertThat(disks).allSatisfy(disk -> {
                assertThat(disk.loopDevices()).isEmpty();
                assertThat(attachments(disk)).isEmpty();
            }));
        }
    }
}
