package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadCronJob;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** All members of a group run one program, so closing the cluster checks that no two runs overlapped. The clock starts at 12:00:30. */
@Timeout(240)
@Tag("integration")
class GroupsAndJitterTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    GroupsAndJitterTest() throws InterruptedException {}

    @Test
    void scheduledManualAndBackfilledRunsTakeTurnsThroughRetriesAndLeaders() {
        member("c", "schedule: '1 12 * * *'");
        member("b", "schedule: '0 0 * * *'");
        member("a", "schedule: '0 0 * * *'");
        cluster.lead();
        awaitScheduled(3);
        cluster.pass(MINUTE);
        Pod first = started(1);
        cluster.leader().orders().run(key("b"));
        cluster.pass(MINUTE);
        Instant midnight = Instant.parse("2027-03-01T00:00:00Z");
        cluster.leader().orders().backfill(key("a"), midnight, midnight, false);
        awaitWaiting("a", "c");

        cluster.kubelet.exit(first, 1);
        cluster.stopLeader();
        cluster.lead();
        awaitWaiting("b", "c");
        cluster.pass(MINUTE);
        cluster.kubelet.evict(started(2));
        IntStream.rangeClosed(3, 5).forEach(number -> cluster.kubelet.exit(started(number), 0));

        assertThat(cluster.kubelet.started("work")).map(pod -> new PodFacts(pod).label(Marks.APP)).containsExactly("c",
                "c", "c", "b", "a");
    }

    @Test
    void aSuspendedBackfillKeepsTheGroupThroughItsPausesAndANewLeaderUntilItIsStopped() {
        member("a", "schedule: '0 0 * * *', retryDelay: 10m");
        member("b", "schedule: '0 0 * * *'");
        cluster.lead();
        awaitScheduled(2);
        Instant midnight = Instant.parse("2027-03-01T00:00:00Z");
        cluster.leader().orders().backfill(key("a"), midnight, midnight, false);
        Pod first = started(1);
        cluster.leader().orders().run(key("b"));
        cluster.leader().orders().suspend(key("a"));
        cluster.kubelet.exit(first, 1);
        awaitPause(1);
        cluster.stopLeader();
        cluster.pass(Duration.ofMinutes(10));
        cluster.lead();
        cluster.kubelet.evict(started(2));
        awaitPause(2);
        awaitWaiting("b", "a");
        cluster.leader().orders().stop(key("a"), Optional.empty());
        started(3);
        assertThat(cluster.kubelet.started("work")).map(pod -> new PodFacts(pod).label(Marks.APP)).containsExactly("a",
                "a", "b");
    }

    @Test
    void shardsWhoseRunsAreDueTogetherTakeTurns() {
        for (String name : List.of("a", "b", "c")) {
            member(name, "schedule: '* * * * *'");
            cluster.leadShard(name);
        }
        awaitScheduled(3);
        for (int number = 1; number <= 9; number++) {
            if (number % 3 == 1) {
                cluster.pass(MINUTE);
            }
            Pod pod = started(number);
            cluster.idle();
            assertThat(cluster.kubelet.running("work")).hasSize(1);
            cluster.kubelet.exit(pod, 0);
        }
    }

    @Test
    void aPodOnALostNodeKeepsTheGroupAfterItsWorkloadAndJobAreGone() {
        member("a", "schedule: '1 12 * * *'");
        member("b", "schedule: '2 12 * * *'");
        member("late", "schedule: '2 12 * * *', startingDeadlineSeconds: 60");
        cluster.lead();
        awaitScheduled(3);
        cluster.pass(MINUTE);
        started(1);
        cluster.kubelet.slowToStop(true);
        cluster.all(Job.class).forEach(job -> cluster.client.resource(job).delete());
        cluster.client.resources(WorkloadCronJob.class).inNamespace("default").withName("a").delete();
        cluster.until("its CronJob is gone", () -> cluster.all(CronJob.class).size() == 2);
        cluster.pass(MINUTE);
        awaitWaiting("late", "a");
        cluster.pass(MINUTE);
        cluster.until("one gives up",
                () -> cluster.reason("late").equals("MissedSchedule") && cluster.all(Job.class).size() == 1);
        awaitWaiting("b", "a");

        cluster.kubelet.slowToStop(false);
        assertThat(started(2).getMetadata().getName()).startsWith("b-");
    }

    @Test
    void jitterDelaysTheStartAndTheDeadlineButNotTheScheduledTime() {
        member("a", "schedule: '1 * * * *', jitter: 30m, startingDeadlineSeconds: 20");
        cluster.lead();
        awaitScheduled(1);
        Instant start = Instant.parse("2027-03-01T12:01:00Z").plusSeconds(829);
        cluster.pass(Duration.between(WorkloadCluster.START, start).minusSeconds(1));
        cluster.stopLeader();
        cluster.lead();
        cluster.idle();
        assertThat(cluster.all(Job.class)).isEmpty();
        assertThat(cluster.leader().queries().reports().getFirst().details()).containsEntry("nextScheduleTime",
                start.toString());

        cluster.pass(Duration.ofSeconds(2));
        assertThat(CronRunsTest.scheduledTime(started(1))).isEqualTo("2027-03-01T12:01:00Z");

        member("a", "schedule: '1,50 * * * *', jitter: 11m, concurrencyPolicy: Allow");
        cluster.until("it is refused", () -> cluster.status("a").phase() == Phase.Refused);
        assertThat(cluster.status("a").lastError()).contains("expected less than 11m", "expected `Forbid`");
    }

    private void member(String name, String spec) {
        cluster.apply(WorkloadKind.CRON_JOB, name,
                "image: app, args: [work, " + name + "], timeZone: UTC, concurrencyGroup: db, " + spec);
    }

    private void awaitScheduled(int count) {
        cluster.until("all are scheduled",
                () -> cluster.all(CronJob.class).size() == count
                        && cluster.leader().clusterMoves().runRecords().size() == count);
    }

    private void awaitWaiting(String name, String other) {
        cluster.until(name + " waits", () -> cluster.reason(name).equals("WaitingForGroup")
                && cluster.status(name).lastError().endsWith("of cron job " + other));
    }

    private void awaitPause(int attempt) {
        cluster.until("only the next attempt's Job and the other member's are left",
                () -> cluster.leader().queries().runs(key("a")).stream()
                        .anyMatch(run -> run.message().startsWith("attempt " + attempt))
                        && cluster.all(Job.class).size() == 2);
    }

    private Pod started(int number) {
        cluster.until("attempt " + number + " has started", () -> cluster.kubelet.started("work").size() == number);
        return cluster.kubelet.started("work").getLast();
    }

    private static WorkloadKey key(String name) {
        return new WorkloadKey(WorkloadKind.CRON_JOB, "default", name);
    }
}
