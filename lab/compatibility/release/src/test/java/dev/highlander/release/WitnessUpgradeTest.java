package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessServer;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In a rolling upgrade, holders, witnesses and takers of two versions share a Lease and exchange datagrams. */
@Tag("integration")
class WitnessUpgradeTest {
    @TempDir
    Path directory;

    @Test
    void aReleasedHolderAndTakerUseANewWitness() throws Exception {
        try (TestCluster cluster = TestCluster.start();
                WitnessPeer current = new WitnessPeer(cluster.kubeconfig(), directory);
                Child holder = start("holder", cluster);
                WitnessServer _ = current.witnessUntil(Witness.controllerId("new"), () -> !holder.isAlive())) {
            holder.awaitSuccess();

            current.assertARestartedAgentIsVouchedFor();
            current.assertATakerNeedsTheWitness();
            assertThat(current.waitAfterDeletion(WitnessPeer.VOUCHED)).isEqualTo(WitnessPeer.TOLERANCE);
        }
    }

    @Test
    void aNewHolderAndTakerUseAReleasedWitness() throws Exception {
        try (TestCluster cluster = TestCluster.start();
                WitnessPeer current = new WitnessPeer(cluster.kubeconfig(), directory);
                Child _ = start("witness", cluster)) {
            current.hold();

            current.assertATakerNeedsTheWitness();
            assertThat(current.read(WitnessPeer.VOUCHED).writeInterval()).isPositive();
            assertThat(new WitnessedLease(current.read(WitnessPeer.VOUCHED)).witnesses()).singleElement()
                    .extracting(Witness::name, Witness::place, Witness::node, Witness::zone)
                    .containsExactly("witness", "witness-uid", "node-b", "zone-b");
        }
    }

    private Child start(String role, TestCluster cluster) throws IOException, InterruptedException {
        return Release.LATEST.build().start(directory.resolve(role + ".log"), WitnessPeer.class, role,
                cluster.kubeconfig(),
                directory);
    }
}
