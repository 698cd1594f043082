package dev.highlander.workloads.cron.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.HostProgram;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.testkit.ManualTime;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.JobAttempts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The history waits for a Job's end only while a pod keeps the attempt's outcome. */
class PendingRunsTest {
    private static final String TIME = "2027-03-01T12:00:00Z";

    private final ManualTime time = new ManualTime();
    private final PendingRuns runs = new PendingRuns(
            new Scope(new WorkloadKey(WorkloadKind.CRON_JOB, "default", "c"), "team", "c-1", OptionalLong.of(1)));

    @Test
    void aSuccessWaitsThreeSecondsAtMost() {
        Pod pod = exited(0);
        runs.observe(List.of(jobOf(pod)), List.of(pod));
        assertThat(runs.delayForResult(time)).hasSeconds(3);
        time.advance(Duration.ofSeconds(3));
        assertThat(runs.delayForResult(time)).isZero();
    }

    @Test
    void aFailureIsDueAtOnce() {
        Pod pod = exited(1);
        runs.observe(List.of(jobOf(pod)), List.of(pod));
        assertThat(runs.delayForResult(time)).isZero();
    }

    @Test
    void aSuccessIsDueOnceItsPodIsDeleted() {
        Pod pod = exited(0);
        Job job = jobOf(pod);
        pod.getMetadata().setDeletionTimestamp(TIME);
        runs.observe(List.of(job), List.of(pod));
        assertThat(runs.delayForResult(time)).isZero();
        runs.observe(List.of(job), List.of());
        assertThat(runs.delayForResult(time)).isZero();
    }

    private static Pod exited(int code) {
        Pod pod = new PodBuilder().withNewMetadata().withName("c-1-a").withUid("pod").endMetadata().withNewSpec()
                .addNewContainer().withName("main").endContainer().endSpec().withNewStatus().withPhase("Running")
                .addNewContainerStatus().withName("main").withNewState().withNewTerminated().withExitCode(code)
                .withStartedAt(TIME).withFinishedAt(TIME).endTerminated().endState().endContainerStatus().endStatus()
                .build();
        new HostProgram(HostProgram.Mode.EXCLUSIVE_RUN, "", "").applyTo(pod.getSpec(),
                pod.getSpec().getContainers().getFirst());
        return pod;
    }

    private static Job jobOf(Pod pod) {
        Job job = new JobBuilder().withNewMetadata().withName("c-1").withUid("job").withCreationTimestamp(TIME)
                .endMetadata().withNewSpec().withNewTemplate().withSpec(pod.getSpec()).endTemplate().endSpec().build();
        return JobAttempts.with(job, Attempts.of(pod, Optional.empty()).stream());
    }
}
