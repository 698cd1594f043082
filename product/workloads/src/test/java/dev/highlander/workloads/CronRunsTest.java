package dev.highlander.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each scheduled time runs exactly once. The clock starts at 12:00:30, and closing the cluster checks that no two runs overlapped. */
@Timeout(180)
class CronRunsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    CronRunsTest() throws InterruptedException {}

    @Test
    void aTimeRunsOnceThroughHandOversAndAfterItsJobIsDeleted() {
        start("schedule: '* * * * *'");
        cluster.stopLeader();
        cluster.pass(MINUTE);
        cluster.lead();
        cluster.kubelet.exit(running(), 0);
        cluster.until("the run is recorded",
                () -> cluster.all(CronJob.class).getFirst().getStatus().getLastSuccessfulTime() != null);
        cluster.all(Job.class).forEach(job -> cluster.client.resource(job).delete());
        cluster.stopLeader();
        cluster.lead();
        cluster.idle();
        assertThat(runs()).hasSize(1);

        cluster.pass(MINUTE);
        cluster.until("the next time runs", () -> runs().size() == 2);
    }

    @Test
    void replaceWaitsUntilTheOldRunHasEnded() {
        start("schedule: '* * * * *', concurrencyPolicy: Replace");
        cluster.pass(MINUTE);
        running();
        cluster.kubelet.slowToStop(true);
        cluster.pass(MINUTE);
        cluster.until("the old run is told to stop", () -> cluster.all(Pod.class).getFirst().isMarkedForDeletion());
        cluster.idle();
        assertThat(runs()).hasSize(1);

        cluster.kubelet.slowToStop(false);
        cluster.until("the new run starts", () -> runs().size() == 2);
    }

    @Test
    void aTimeThatComesDuringAManualRunWaitsForIt() {
        start("schedule: '1 12 * * *'");
        cluster.leader().orders().run(new WorkloadKey(WorkloadKind.CRON_JOB, "default", "c"));
        Pod manual = running();
        cluster.pass(MINUTE);
        cluster.idle();
        assertThat(runs()).hasSize(1);

        cluster.kubelet.exit(manual, 0);
        cluster.until("the scheduled run starts", () -> runs().size() == 2);
    }

    @Test
    void movingTheTimeIntoThePastCausesNoRun() {
        start("schedule: '0 17 * * *'");
        cluster.pass(Duration.ofMinutes(10));
        write("schedule: '9 12 * * *'");
        cluster.until("the edit is applied",
                () -> cluster.all(CronJob.class).getFirst().getSpec().getSchedule().equals("9 12 * * *"));
        cluster.idle();
        assertThat(runs()).isEmpty();

        cluster.pass(Duration.ofDays(1));
        cluster.until("the next day's time runs", () -> runs().size() == 1);
    }

    @Test
    void aTimePastItsDeadlineIsReportedAsMissed() {
        start("schedule: '1 * * * *', startingDeadlineSeconds: 60");
        cluster.stopLeader();
        cluster.pass(Duration.ofMinutes(10));
        cluster.lead();
        cluster.until("it says so", () -> cluster.reason("c").equals("MissedSchedule")
                && cluster.all(Event.class).stream().anyMatch(event -> event.getReason().equals("MissedSchedule")));
        assertThat(runs()).isEmpty();

        cluster.pass(Duration.ofSeconds(50 * 60 + 31));
        cluster.until("a punctual run makes it healthy", () -> runs().size() == 1 && cluster.status("c").healthy());
    }

    @Test
    void aRunThatExitsWithZeroOnEvictionIsRepeated() {
        start("schedule: '1 12 * * *', restartPolicy: Never");
        cluster.pass(MINUTE);
        cluster.kubelet.evict(running());
        cluster.until("it runs again", () -> runs().size() == 2);
    }

    @Test
    void aFailedRunIsUnhealthyAndHistoryIsLimited() {
        start("schedule: '* * * * *', restartPolicy: Never, backoffLimit: 0, failedJobsHistoryLimit: 0, successfulJobsHistoryLimit: 1");
        cluster.pass(MINUTE);
        cluster.kubelet.exit(running(), 3);
        cluster.until("the failure outlives its Job",
                () -> cluster.reason("c").equals("LastRunFailed") && cluster.all(Job.class).isEmpty());
        assertThat(cluster.status("c").lastError()).contains("exited with code 3");

        for (int i = 0; i < 2; i++) {
            cluster.pass(MINUTE);
            cluster.kubelet.exit(running(), 0);
            cluster.until("one Job is kept", () -> cluster.status("c").healthy()
                    && cluster.status("c").activeJobs() == 0 && cluster.all(Job.class).size() == 1);
        }
        assertThat(runs()).hasSize(3);
    }

    @Test
    void aRunThatCannotStartIsUnhealthyAndIsReplacedWhenTheSpecIsCorrected() {
        cluster.apply(WorkloadKind.CRON_JOB, "c", "image: missing, args: [c], timeZone: UTC, schedule: '1 12 * * *'");
        cluster.lead();
        scheduled();
        cluster.pass(MINUTE);
        cluster.until("it says why",
                () -> cluster.status("c").lastError().contains("ErrImagePull") && !cluster.status("c").healthy());

        write("schedule: '1 12 * * *'");
        cluster.pass(MINUTE);
        cluster.until("it runs", () -> runs().size() == 1 && cluster.status("c").healthy());
    }

    @Test
    void aRegularSidecarKeepsNoRunOpen() {
        start("schedule: '* * * * *', template: {spec: {containers: [{name: main}, {name: proxy, image: proxy}]}}");
        cluster.pass(MINUTE);
        cluster.kubelet.exit(running(), 0);
        cluster.until("the sidecar is stopped", () -> cluster.all(Pod.class).isEmpty());
        cluster.pass(MINUTE);
        cluster.until("the next time runs", () -> runs().size() == 2 && cluster.status("c").healthy());
    }

    private void start(String spec) {
        write(spec);
        cluster.lead();
        scheduled();
    }

    private void scheduled() {
        cluster.until("it is scheduled",
                () -> cluster.status("c").phase() == Phase.Scheduled && !cluster.leader().runRecords().isEmpty());
    }

    private void write(String spec) {
        cluster.apply(WorkloadKind.CRON_JOB, "c", "image: app, args: [c], timeZone: UTC, " + spec);
    }

    private Pod running() {
        cluster.until("a run is active",
                () -> cluster.kubelet.running("c").size() == 1 && cluster.status("c").activeJobs() == 1);
        return cluster.kubelet.running("c").getFirst();
    }

    private List<Pod> runs() {
        return cluster.kubelet.started("c");
    }
}
