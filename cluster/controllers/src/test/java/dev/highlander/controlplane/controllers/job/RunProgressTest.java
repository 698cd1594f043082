package dev.highlander.controlplane.controllers.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.HostProgram;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RunProgressTest {
    private final ManualTime time = new ManualTime();
    private final RunProgress progress = new RunProgress(time);
    private final Job job = new JobBuilder().withNewMetadata().withNamespace("default").withName("j").endMetadata()
            .withNewSpec().withNewTemplate().withNewSpec().addNewContainer().withName("main").endContainer().endSpec()
            .endTemplate().endSpec().build();

    @Test
    void thatARunIsActiveIsWrittenOneSecondAfterTheFirstChange() {
        makeHostProgram();
        assertThat(progress.delay(job, active().build())).hasSeconds(1);
        time.advance(Duration.ofMillis(700));
        assertThat(progress.delay(job, active().withReady(1).build())).hasMillis(300);
    }

    @Test
    void aResultAndAStopAreWrittenAtOnce() {
        makeHostProgram();
        assertThat(progress.delay(job, active().withSucceeded(1).build())).isZero();
        assertThat(progress.delay(job, active().withFailed(1).build())).isZero();
        assertThat(progress.delay(job,
                active().withNewUncountedTerminatedPods().addToFailed("uid").endUncountedTerminatedPods().build()))
                .isZero();
        assertThat(progress.delay(job,
                active().addNewCondition().withType("Suspended").withStatus("True").endCondition().build())).isZero();
    }

    @Test
    void theStartOfADeadlineIsWrittenAtOnce() {
        makeHostProgram();
        job.getSpec().setActiveDeadlineSeconds(5L);
        assertThat(progress.delay(job, active().build())).isZero();
    }

    @Test
    void anyOtherJobIsWrittenAtOnce() {
        assertThat(progress.delay(job, active().build())).isZero();
    }

    private void makeHostProgram() {
        PodSpec pod = job.getSpec().getTemplate().getSpec();
        new HostProgram(HostProgram.Mode.EXCLUSIVE_RUN, "", "").applyTo(pod, pod.getContainers().getFirst());
    }

    private static JobStatusBuilder active() {
        return new JobStatusBuilder().withStartTime("2027-03-01T12:00:00Z").withActive(1);
    }
}
