package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.custom.WorkloadStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What people are told about a cron job while something is wrong. */
@Tag("integration")
class ShownStatusTest {
    private static final WorkloadKey KEY = new WorkloadKey(WorkloadKind.CRON_JOB, "default", "c");

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    ShownStatusTest() throws InterruptedException {}

    @BeforeEach
    void start() {
        cluster.apply(WorkloadKind.CRON_JOB, "c",
                "image: app, args: [c], schedule: '@yearly', backoffLimit: 0, activeDeadlineSeconds: 30");
        cluster.lead();
        cluster.until("it is scheduled", () -> cluster.status("c").phase() == Phase.Scheduled);
    }

    @Test
    void aJobShowsTheExitOfItsLastRunAndStaysFailedWhileSuspended() {
        cluster.kubelet.exit(run(), 4);
        cluster.until("the run has failed", () -> cluster.status("c").activeJobs() == 0 && lastExit().exitCode() == 4);

        Pod second = run();
        cluster.until("its deadline has begun", () -> cluster.all(Job.class).stream()
                .allMatch(job -> job.getStatus() != null && job.getStatus().getStartTime() != null));
        cluster.pass(Duration.ofMinutes(1));
        cluster.until("it has timed out", () -> cluster.status("c").lastError().contains("DeadlineExceeded"));
        cluster.until("the run has ended", () -> cluster.status("c").activeJobs() == 0);
        cluster.until("the exit is that run's", () -> lastExit().pod().equals(second.getMetadata().getName()));

        cluster.leader().orders().suspend(KEY);
        cluster.until("it is suspended", () -> cluster.status("c").phase() == Phase.Suspended);
        WorkloadStatus suspended = cluster.status("c");
        assertThat(suspended.healthy()).isFalse();
        assertThat(suspended.lastError()).contains("DeadlineExceeded");
        assertThat(lastExit().message()).contains("DeadlineExceeded");
    }

    @Test
    void ofTwoOverlappingFailuresTheExitIsThatOfTheRunWhichEndedLast() {
        cluster.apply(WorkloadKind.CRON_JOB, "c",
                "image: app, args: [c], schedule: '@yearly', backoffLimit: 0, concurrencyPolicy: Allow");
        cluster.until("it allows that",
                () -> cluster.all(CronJob.class).getFirst().getSpec().getConcurrencyPolicy().equals("Allow"));
        Pod slow = run();
        cluster.pass(Duration.ofSeconds(2));
        cluster.leader().orders().run(KEY);
        cluster.until("both run", () -> cluster.kubelet.running("c").size() == 2);
        cluster.kubelet.overlaps().clear(); // this job allows them
        cluster.kubelet.exit(cluster.kubelet.running("c").stream()
                .filter(pod -> !pod.getMetadata().getName().equals(slow.getMetadata().getName())).findFirst()
                .orElseThrow(), 5);
        cluster.until("the later run has failed", () -> cluster.status("c").activeJobs() == 1);
        cluster.pass(Duration.ofSeconds(2));

        cluster.kubelet.exit(slow, 4);
        cluster.until("one Job is kept", () -> cluster.all(Job.class).size() == 1);

        assertThat(cluster.status("c").lastError()).contains("exited with code 4");
        assertThat(cluster.leader().queries().inspect(KEY).lastExit().exitCode()).isEqualTo(4);
    }

    @Test
    void aNewLeaderKnowsWhenAJobOfTheConfigFileLastChanged() {
        cluster.configure(Workloads.of(WorkloadKind.CRON_JOB,
                "{name: f, image: app, args: [f], schedule: '@yearly', backoffLimit: 0}"));
        cluster.until("it is scheduled", () -> cluster.status("f").phase() == Phase.Scheduled);
        cluster.pass(Duration.ofMinutes(1));
        cluster.leader().orders().run(new WorkloadKey(WorkloadKind.CRON_JOB, "default", "f"));
        cluster.until("it runs", () -> cluster.kubelet.running("f").size() == 1);
        cluster.kubelet.exit(cluster.kubelet.running("f").getFirst(), 4);
        cluster.until("it has failed", () -> cluster.reason("f").equals("LastRunFailed"));
        String failedAt = cluster.status("f").lastTransitionTime();
        cluster.pass(Duration.ofHours(1));

        cluster.stopLeader();
        cluster.lead();
        cluster.until("it has failed", () -> cluster.reason("f").equals("LastRunFailed"));
        cluster.idle();

        assertThat(cluster.status("f").lastTransitionTime()).isEqualTo(failedAt);
    }

    @Test
    void aRunWaitsUntilItsProgramStarts() {
        cluster.kubelet.silent(true);
        cluster.leader().orders().run(KEY);
        cluster.until("it has a pod", () -> !cluster.all(Pod.class).isEmpty() && "Waiting".equals(activity()));
        assertThat(cluster.leader().queries().shownRuns(KEY)).map(RecordedRun::result)
                .containsExactly(RunResult.Waiting);

        cluster.kubelet.silent(false);
        cluster.until("it runs", () -> activity().isEmpty());
        assertThat(cluster.leader().queries().shownRuns(KEY)).map(RecordedRun::result)
                .containsExactly(RunResult.Running);

        cluster.kubelet.slowToStop(true);
        cluster.leader().orders().stop(KEY, Optional.empty());
        cluster.until("it stops", () -> "Stopping".equals(activity()));
    }

    private Pod run() {
        cluster.leader().orders().run(KEY);
        cluster.until("a run is active",
                () -> cluster.kubelet.running("c").size() == 1 && cluster.status("c").activeJobs() == 1);
        return cluster.kubelet.running("c").getFirst();
    }

    private RunHistory.Exit lastExit() {
        WorkloadQueries queries = cluster.leader().queries();
        return queries.withOutput(queries.inspect(KEY)).lastExit();
    }

    private String activity() {
        return cluster.leader().queries().inspect(KEY).report().details().getOrDefault("activity", "").toString();
    }
}
