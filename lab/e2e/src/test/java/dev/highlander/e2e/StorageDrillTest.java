package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static dev.highlander.e2e.DiskCluster.FAULTY_NODE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.csi.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code highlander drill --storage-class} on each mode of the driver, during one node cut. It has no controller, and only the documented rights. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.NODES)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class StorageDrillTest {
    private final Cluster cluster;
    private final TestNamespace user;
    private final TestNamespace scratch;
    private final DiskCluster disks;

    StorageDrillTest(Cluster cluster) {
        this.cluster = cluster;
        user = new TestNamespace(cluster, "user");
        scratch = new TestNamespace(cluster, "scratch");
        disks = new DiskCluster(cluster);
    }

    @AfterEach
    void remove() {
        try (disks; user; scratch) {
            cluster.kubectl("uncordon " + FAULTY_NODE);
            cluster.kubectl("delete storageclasses -l " + DiskCluster.LABEL);
            cluster.kubectl("delete --ignore-not-found clusterrolebinding,clusterrole highlander-drill");
        }
    }

    @Test
    void onlyADriverThatFencesIsRecommended() throws IOException {
        grantDocumentedRights();
        cluster.kubectl("label namespace " + scratch.name() + " pod-security.kubernetes.io/enforce=restricted");
        cluster.kubectl("cordon " + FAULTY_NODE);
        CommandPod fencing = drill(Mode.FENCING_UNLISTED);
        CommandPod hanging = drill(Mode.HANGING);
        List<CommandPod> unfenced = List.of(drill(Mode.NO_FENCE), drill(Mode.NO_FINALIZER), drill(Mode.NO_ATTACH));
        List<CommandPod> moving = Stream.concat(Stream.of(fencing), unfenced.stream()).toList();
        hanging.awaitOutput("Cut node-2 off");
        moving.forEach(drill -> drill.awaitOutput("Cut node-2 off"));

        disks.fault("cut");
        moving.forEach(drill -> drill.awaitOutput("Reconnect node-2 now"));
        hanging.awaitOutput("the driver reports: " + Mode.DETACH_ERROR);
        hanging.interrupt();
        assertThat(hanging.awaitExit()).isNotZero();
        disks.fault("reconnect");

        assertThat(hanging.output()).contains("INCONCLUSIVE: the drill was interrupted", "Reconnect node-2 if");
        assertThat(fencing.awaitExit()).isZero();
        assertThat(fencing.output()).contains(", 0 lost", "Late:      0 writes", "Input/output error",
                "You can list " + Mode.FENCING_UNLISTED.driver(), "evidence, not proof");
        assertThat(unfenced).allSatisfy(drill -> {
            assertThat(drill.awaitExit()).isOne();
            assertThat(drill.output()).contains("FAILED: the old node wrote to the volume after", "Do not list");
        });
        await("nothing is left").untilAsserted(
                () -> assertThat(cluster.kubectl("get pods,pvc -o name -n " + scratch.name())).isEmpty());
    }

    private void grantDocumentedRights() throws IOException {
        String page = Files.readString(Path.of("docs/guard/storage-drill.md"));
        int role = page.indexOf("apiVersion: rbac");
        cluster.apply("default", page.substring(role, page.indexOf("```", role)));
        cluster.kubectl("create clusterrolebinding highlander-drill --clusterrole=highlander-drill --serviceaccount="
                + user.name() + ":default");
    }

    /** Starts a drill, and plays the provisioner for its claim. */
    private CommandPod drill(Mode mode) {
        String storageClass = scratch.name() + "-" + mode.label();
        cluster.apply("default", """
                apiVersion: storage.k8s.io/v1
                kind: StorageClass
                metadata: {name: %s, labels: {%s: "true"}}
                provisioner: %s
                """.formatted(storageClass, DiskCluster.LABEL, mode.driver()));
        CommandPod drill = CommandPod.start(user, mode.label(),
                "drill --storage-class " + storageClass + " --size 256Mi --node node-2 -n " + scratch.name());
        drill.awaitOutput("Claim:");
        disks.createDisk(storageClass, mode, "ReadWriteOnce");
        return drill;
    }
}
