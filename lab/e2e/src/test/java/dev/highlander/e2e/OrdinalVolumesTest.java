package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static dev.highlander.e2e.DiskCluster.FAULTY_NODE;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** StatefulSets of three replicas with a claim each, under the documented install: one labelled, one injected, and their unguarded twin. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.THREE_NODES)
@Isolated
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class OrdinalVolumesTest {
    /** The node of each ordinal. A StatefulSet creates its pods in order, so the second lost one has to wait for the first. */
    private static final List<String> NODES = List.of(FAULTY_NODE, DiskCluster.SAFE_NODE, FAULTY_NODE);

    @Test
    void theOrdinalsOfALostNodeMoveWithTheirDisksAndTheOtherRunsOn(Cluster cluster) {
        Release.installAsDocumented(cluster).controllers().awaitSpread();
        try (TestNamespace namespace = new TestNamespace(cluster, "ordinals");
                DiskCluster disks = new DiskCluster(cluster)) {
            List<DiskWriter> labelled = DiskWriter.setOnNewDisks(namespace, disks, "labelled", 3);
            List<DiskWriter> injected = DiskWriter.setOnNewDisks(namespace, disks, "injected", 3);
            List<DiskWriter> twin = DiskWriter.setOnNewDisks(namespace, disks, "twin", 3);
            disks.awaitDriver();
            deploy(namespace,
                    namespace.injectWith(Release.IMAGE, injected.getFirst().setManifest(3, false), "--only", "injected")
                            + labelled.getFirst().setManifest(3, true) + twin.getFirst().setManifest(3, false),
                    List.of(labelled, injected, twin));
            cluster.awaitWitnesses(namespace.name(), 3);
            List<DiskWriter> lost = List.of(labelled.getFirst(), injected.getFirst(), labelled.getLast(),
                    injected.getLast());

            disks.fault("cut");
            long cut = System.nanoTime();
            for (DiskWriter writer : lost) {
                await("a successor on " + writer.disk().name()).until(() -> writer.starts().size() > 1);
                System.out.printf("%s is written again after %d s%n", writer.disk().name(),
                        Duration.ofNanos(System.nanoTime() - cut).toSeconds());
            }
            twin.forEach(DiskWriter::assertNotMoved);
            disks.fault("reconnect");

            for (DiskWriter writer : lost) {
                disks.awaitOnlyOn(writer.disk(), writer.starts().getLast());
                assertThat(writer.starts()).hasSize(2).last().isNotEqualTo(FAULTY_NODE);
                assertThat(writer.disk().hazards()).isEmpty();
                writer.assertNoRecordLost();
            }
            for (DiskWriter writer : List.of(labelled.get(1), injected.get(1))) {
                writer.assertNotMoved();
                assertThat(writer.starts()).hasSize(1);
            }
        }
    }

    /** Scales the sets up one by one, so that each ordinal gets its node. */
    private static void deploy(TestNamespace namespace, String manifest, List<List<DiskWriter>> sets) {
        Cluster cluster = namespace.cluster();
        for (int i = 0; i < NODES.size(); i++) {
            int ordinal = i;
            cluster.onlyOn(NODES.get(ordinal), () -> {
                cluster.apply(namespace.name(), manifest.replace("replicas: 3", "replicas: " + (ordinal + 1)));
                sets.forEach(set -> set.get(ordinal).awaitFirstWriteOn(NODES.get(ordinal)));
            });
        }
    }
}
