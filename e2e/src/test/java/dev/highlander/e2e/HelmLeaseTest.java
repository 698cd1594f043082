package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The chart with its default values. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.CORE)
class HelmLeaseTest {
    @Test
    void allKindsRunAcrossAHandOver(Release release) {
        Workloads.assertRunAcrossHandOver(release.controllers());
        Workloads.assertCronJobRuns(release.controllers(), "first-cron");
    }

    @Test
    void anEditOfTheFileReplacesAProcessWithoutOverlap(Cluster cluster, Release release) {
        Witness witness = new Witness(cluster);
        String process = """
                processes:
                  - name: edited
                    image: busybox:1.36
                    script: {commands: [%s, "sleep %d"]}
                    template: %s
                """;
        release.setFileWorkloads(process.formatted(witness.command(), 1000, witness.template()));
        await("the first start").until(() -> witness.starts() == 1);

        release.setFileWorkloads(process.formatted(witness.command(), 2000, witness.template()));

        await("the second start").until(() -> witness.starts() == 2);
        release.controllers().awaitHealthy("edited");
        assertThat(witness.overlaps()).isZero();
    }
}
