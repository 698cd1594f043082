package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.custom.WorkloadRecord;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.rbac.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What becomes of a job that leaves the config file, and what waits for it. Closing the cluster checks that no program ran twice at once. */
@Timeout(180)
@Tag("integration")
class RemovedJobsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Workload OLD = job("old", "backup");
    private static final WorkloadKey KEY = OLD.key();

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    RemovedJobsTest() throws InterruptedException {}

    @Test
    void aRunFinishesUnderTheNextLeaderAndOnlyAJobOrTheSameProgramWaitsForIt() {
        Pod run = startRun();
        Workload renamed = job("new", "other");
        Workload worker = Workloads.process("{name: w, image: app, args: [w]}");
        Workload twin = Workloads.process("{name: twin, image: app, args: [backup]}");
        cluster.configure(renamed, worker, twin);
        cluster.until("the worker runs", () -> cluster.kubelet.running("w").size() == 1);
        assertThat(cluster.leader().queries().describeEdit(List.of(renamed.key(), worker.key(), twin.key()), List.of()))
                .hasSize(3).contains("cronjob default/new waits until cronjob default/old has finished its run")
                .first().asString().endsWith("goes on; `highlander stop default/old` ends it");

        cluster.stopLeader();
        cluster.pass(MINUTE.multipliedBy(2));
        // As a server with a shared store starts: the saved workloads come later.
        cluster.configure();
        cluster.standby().options().pruneFileWorkloads(false);
        cluster.configure(renamed, worker, twin);
        cluster.leader().options().pruneFileWorkloads(true);
        cluster.lead();
        cluster.idle();
        assertThat(cluster.kubelet.running("backup")).hasSize(1).isEqualTo(cluster.kubelet.started("backup"));
        assertThat(cluster.reason("new")).isEqualTo("Moving");
        assertThat(cluster.leader().queries().stoppingReports()).singleElement()
                .matches(report -> report.status().healthy());

        cluster.kubelet.exit(run, 0);
        cluster.until("the new job runs", () -> cluster.kubelet.running("other").size() == 1);
        assertThat(results()).containsExactly(RunResult.Succeeded);
    }

    @Test
    void aStandbyShowsARenamedJobAsWaitingOnlyUntilTheOldOneIsGone() {
        Pod run = startRun();
        WorkloadController standby = cluster.standby();
        Supplier<Phase> shown = () -> standby.queries().reports("new").getFirst().status().phase();
        cluster.configure(Workloads.of(WorkloadKind.CRON_JOB,
                "{name: new, image: app, args: [backup], schedule: '* * * * *', timeZone: UTC, suspend: true}"));
        cluster.idle();
        assertThat(shown.get()).isEqualTo(Phase.Replacing);

        cluster.kubelet.exit(run, 0);

        cluster.until("the standby agrees with the leader", () -> {
            cluster.pass(Duration.ofSeconds(1));
            return cluster.status("new").phase() == Phase.Suspended && shown.get() == Phase.Suspended;
        });
    }

    @Test
    void aGuardedRunKeepsItsRightsUntilItHasEnded() {
        Pod run = startRun(Workloads.of(WorkloadKind.CRON_JOB, "{name: old, image: app, command: [run], args: [backup],"
                + " schedule: '* * * * *', timeZone: UTC, guard: {leaseDuration: 1h}}"));
        WorkloadController standby = cluster.standby();
        cluster.configure();
        cluster.pass(MINUTE.multipliedBy(20));
        cluster.idle();
        assertThat(cluster.kubelet.running("backup")).hasSize(1);
        assertThat(cluster.all(Role.class)).anyMatch(role -> role.getMetadata().getName().equals("guard.cronjob.old"));
        assertThat(standby.queries().stoppingReports().getFirst().details()).containsEntry("guarded", true);

        cluster.kubelet.exit(run, 0);
        cluster.until("its CronJob is gone", () -> cluster.all(CronJob.class).isEmpty());
        assertThat(results()).containsExactly(RunResult.Succeeded);
    }

    @Test
    void aStoppedRunStaysInTheHistoryWhichIsTakenOverAndExpires() {
        startRun();
        cluster.configure();
        cluster.idle();
        cluster.leader().orders().stop(KEY, Optional.empty());
        cluster.until("its CronJob is gone", () -> cluster.all(CronJob.class).isEmpty());
        cluster.idle();
        cluster.pass(Duration.ofDays(29));
        cluster.idle();
        assertThat(cluster.leader().queries().removedJobReports("old")).hasSize(1);

        cluster.configure(OLD);
        cluster.until("it is scheduled", () -> cluster.status("old").phase() == Phase.Scheduled);
        cluster.idle();
        assertThat(results()).as("no time of its absence runs").containsExactly(RunResult.Stopped);

        cluster.configure();
        cluster.until("its CronJob is gone", () -> cluster.all(CronJob.class).isEmpty());
        cluster.pass(Duration.ofDays(29));
        cluster.idle();
        assertThat(results()).hasSize(1);
        cluster.pass(Duration.ofDays(2));
        cluster.until("its records are gone", () -> cluster.all(WorkloadRecord.class).isEmpty());
    }

    @Test
    void aJobThatReturnsDuringItsRunKeepsThatRunAndItsSchedule() {
        Pod run = startRun();
        cluster.configure();
        cluster.idle();
        cluster.configure(OLD);
        cluster.until("it is resumed", () -> cluster.status("old").phase() == Phase.Running);
        cluster.kubelet.exit(run, 0);
        cluster.idle();
        cluster.pass(MINUTE);
        cluster.until("the next time runs", () -> cluster.kubelet.started("backup").size() == 2);
    }

    @Test
    void aRunThatCannotBeginIsStoppedAndHoldsNothingUp() {
        cluster.configure(OLD);
        cluster.lead();
        cluster.idle();
        cluster.kubelet.silent(true);
        cluster.pass(MINUTE);
        cluster.until("it has a pod", () -> cluster.all(Pod.class).size() == 1);
        cluster.configure(job("new", "other"));
        assertThat(cluster.leader().queries().applied().check(KEY).currentPods()).isEmpty();
        cluster.pass(Duration.ofSeconds(15));
        cluster.until("the new job is scheduled", () -> cluster.status("new").phase() == Phase.Scheduled);
        assertThat(cluster.kubelet.started("backup")).isEmpty();
    }

    @Test
    void onlyTheSameProgramWaitsForACopyThatGoes() {
        cluster.configure(copy(1), copy(2));
        cluster.lead();
        cluster.until("both run", () -> cluster.kubelet.running("q2").size() == 1);
        cluster.kubelet.slowToStop(true);
        cluster.configure(copy(1), job("migrate", "migrate"),
                Workloads.process("{name: twin, image: app, args: [q2]}"));
        cluster.until("the job is scheduled", () -> cluster.status("migrate").phase() == Phase.Scheduled);
        cluster.idle();
        assertThat(cluster.reason("twin")).isEqualTo("Moving");
    }

    private Pod startRun() {
        return startRun(OLD);
    }

    private Pod startRun(Workload job) {
        cluster.configure(job);
        cluster.lead();
        cluster.idle();
        cluster.pass(MINUTE);
        cluster.until("it runs", () -> cluster.kubelet.running("backup").size() == 1);
        return cluster.kubelet.running("backup").getFirst();
    }

    private List<RunResult> results() {
        return cluster.leader().queries().runs(KEY).stream().map(RecordedRun::result).toList();
    }

    private static Workload job(String name, String program) {
        return Workloads.of(WorkloadKind.CRON_JOB,
                "{name: %s, image: app, args: [%s], schedule: '* * * * *', timeZone: UTC}".formatted(name, program));
    }

    private static Workload copy(int number) {
        return Workloads.copies("{name: queue, copies: 2, image: app, args: [q%s]}".formatted(number)).get(number - 1);
    }
}
