package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs common Job commands with the real {@code kubectl}. */
@ExtendWith(SharedCluster.class)
@Tag("long")
class KubectlJobTest {
    private final SimulatedCluster cluster;

    KubectlJobTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void aCronJobIsRunByHand() throws Exception {
        TestNamespace here = TestNamespace.in(cluster, "kubectl");
        Kubectl kubectl = new Kubectl(cluster, here);
        here.create(new CronJobBuilder().withNewMetadata().withName("nightly").endMetadata().withNewSpec()
                .withSchedule("0 3 29 2 *").withNewJobTemplate().withNewSpec().withNewTemplate().withNewMetadata()
                .addToLabels("outcome", "succeed").endMetadata().withNewSpec().withRestartPolicy("Never")
                .addNewContainer().withName("main").withImage("i:1").endContainer().endSpec().endTemplate().endSpec()
                .endJobTemplate().endSpec().build());

        kubectl.run("create", "job", "by-hand", "--from=cronjob/nightly");
        kubectl.run("wait", "--for=condition=complete", "--timeout=30s", "job/by-hand");
        assertThat(kubectl.run("get", "jobs")).containsPattern("by-hand +Complete +1/1");
        assertThat(kubectl.run("describe", "job", "by-hand")).contains("CronJob/nightly",
                "0 Active (0 Ready) / 1 Succeeded / 0 Failed", "SuccessfulCreate", "Job completed");
    }
}
