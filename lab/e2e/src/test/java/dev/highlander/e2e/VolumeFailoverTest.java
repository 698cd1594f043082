package dev.highlander.e2e;

import static dev.highlander.e2e.DiskCluster.FAULTY_NODE;
import static dev.highlander.e2e.DiskCluster.SAFE_NODE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.Database.Version;
import dev.highlander.e2e.csi.Disk;
import dev.highlander.e2e.csi.Disk.Operation;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A guarded PostgreSQL on a volume that fences, through faults of its node. {@link NodeCutTest} has the plain node cut. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.NODES)
class VolumeFailoverTest {
    private final Cluster cluster;

    VolumeFailoverTest(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void afterAPowerCutItMovesAndCanBeDrainedBack() throws Exception {
        try (Database database = Database.guarded(cluster)) {
            database.start();

            database.fault("power cut", "kill").awaitEnd();
            database.disks().fault("boot");
            database.assertIntact();

            database.drain("drain onto the node that has booted");
            database.assertIntact();
            database.controllers().assertNoCrashOrDenial();
        }
    }

    @Test
    void failsOverFromFrozenKubelet() throws Exception {
        try (Database database = Database.guarded(cluster, Database.Version.LISTING_DRIVER, "ReadWriteOnce")) {
            database.start();

            // A leader asks for no hand-over in its first two minutes, and the program may use up its grace period.
            database.fault("frozen kubelet", "freeze").awaitEnd(Duration.ofMinutes(5));
            database.disks().fault("thaw");

            database.assertIntact();
            assertThat(database.node()).isEqualTo(SAFE_NODE);
        }
    }

    @Test
    void aDrainNeedsNoFence() throws Exception {
        try (Database database = Database.guarded(cluster)) {
            database.start();

            database.drain("drain");

            database.assertIntact();
            assertThat(database.disk().events()).extracting(Disk.Event::operation)
                    .doesNotContain(Operation.FENCE);
        }
    }

    @Test
    void theNodeMayReturnInTheMiddle() throws Exception {
        try (Database database = Database.guarded(cluster)) {
            database.start();

            Outage outage = database.fault("node cut that ends when the old pod is removed", "cut");
            outage.awaitOldPodRemoved();
            database.disks().fault("reconnect");

            outage.awaitEnd();
            database.assertIntact();
        }
    }

    @Test
    void theNextControllerFinishesTheMove() throws Exception {
        try (Database database = Database.guarded(cluster)) {
            database.start();
            Pod leader = database.controllers().pods().getFirst();
            ProcessHandle controller = cluster
                    .firstProcess(SAFE_NODE, leader.getStatus().getContainerStatuses().getFirst().getContainerID())
                    .orElseThrow();

            Outage outage = database.fault("node cut, with the controller killed when the old pod is removed", "cut");
            outage.awaitOldPodRemoved();
            assertThat(controller.destroyForcibly()).isTrue();

            outage.awaitEnd();
            database.disks().fault("reconnect");
            database.assertIntact();
        }
    }

    @Test
    void aReadWriteOncePodClaimMovesToo() throws Exception {
        try (Database database = Database.guarded(cluster, Version.CURRENT, "ReadWriteOncePod")) {
            database.start();

            database.fault("node cut with ReadWriteOncePod", "cut").awaitEnd();
            database.disks().fault("reconnect");

            database.assertIntact();
        }
    }

    /** A kubelet that still has the volume staged when a new pod needs it gives that pod the fenced mount. */
    @Test
    void aPodThatWaitsForTheOldNodeGetsAFreshMount() throws Exception {
        try (Database database = Database.guarded(cluster)) {
            database.start();
            database.fault("node cut", "cut").awaitEnd();

            database.disks().onlyOn(FAULTY_NODE, () -> {
                Outage outage = database.deletePod("return to the node that was cut off");
                outage.awaitOldPodRemoved();
                database.disks().fault("reconnect");
                outage.awaitEnd();
            });

            database.assertIntact();
            assertThat(database.node()).isEqualTo(FAULTY_NODE);
            assertThat(database.disk().events()).filteredOn(event -> event.node().equals(FAULTY_NODE))
                    .extracting(Disk.Event::operation)
                    .containsSubsequence(Operation.FENCE, Operation.UNSTAGE, Operation.STAGE, Operation.PUBLISH);
        }
    }
}
