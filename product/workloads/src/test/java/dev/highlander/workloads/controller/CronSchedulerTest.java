package dev.highlander.workloads.controller;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.cron.rules.Run;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the scheduler does while some of its requests fail. */
@Tag("integration")
class CronSchedulerTest {
    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();
    private final AtomicInteger failedLists = new AtomicInteger();

    CronSchedulerTest() throws InterruptedException {}

    @ParameterizedTest
    @CsvSource({"1, false", "500, true"})
    void theCacheStartsNoRunAndReportsAMissedTimeOnlyIfRunsHavePiledUp(int waiting, boolean reported) {
        cluster.apply(WorkloadKind.CRON_JOB, "c",
                "image: app, args: [c], timeZone: UTC, schedule: '1 * * * *', startingDeadlineSeconds: 60");
        cluster.lead();
        cluster.until("it is scheduled",
                () -> !cluster.status("c").nextScheduleTime().isEmpty() && !cluster.all(CronJob.class).isEmpty());
        CronJob cron = cluster.all(CronJob.class).getFirst();
        cluster.stopLeader();
        for (int i = 0; i <= waiting; i++) {
            cluster.client.resource(Run.manual(cron)).create();
        }

        cluster.failing = this::failsList;
        cluster.lead();
        cluster.until("it has tried to list the Jobs", () -> failedLists.get() > 0);
        assertThat(cluster.all(Job.class)).allMatch(job -> new Run(job).held());

        cluster.failing = _ -> false;
        cluster.until("a run is active", () -> !cluster.kubelet.running("c").isEmpty());
        cluster.stopLeader();
        cluster.pass(Duration.ofMinutes(3));
        failedLists.set(0);
        cluster.failing = this::failsList;
        cluster.lead();
        cluster.until("it has reported the time, or tried to list the Jobs", () -> isMissed() || failedLists.get() > 0);
        assertThat(isMissed()).isEqualTo(reported);
    }

    @Test
    void noRunStartsUntilTheJobsAndThenThePodsHaveBeenListed() {
        schedule();
        List<String> lists = new CopyOnWriteArrayList<>();
        cluster.failing = request -> {
            if (URLDecoder.decode(request.rawQuery(), UTF_8).contains(Marks.APP + "=c")) {
                lists.add(request.rawPath());
                return request.rawPath().endsWith("/pods");
            }
            return false;
        };

        cluster.pass(Duration.ofMinutes(1));
        cluster.until("it has tried twice", () -> lists.size() >= 4 || !cluster.all(Job.class).isEmpty());
        assertThat(cluster.all(Job.class)).isEmpty();
        assertThat(lists.getFirst()).endsWith("/jobs");

        cluster.failing = _ -> false;
        cluster.until("it runs", () -> !cluster.kubelet.running("c").isEmpty());
    }

    @Test
    void aLateTimeDoesNotStartUntilItsRecordHasBeenReadAgain() {
        schedule();
        AtomicInteger reads = new AtomicInteger();
        cluster.failing = request -> request.method().equals("GET")
                && request.rawPath().contains("/workloadrecords/cronjob.") && reads.incrementAndGet() > 0;

        cluster.pass(Duration.ofMinutes(5));
        cluster.until("it has tried twice", () -> reads.get() >= 2 || !cluster.all(Job.class).isEmpty());
        assertThat(cluster.all(Job.class)).isEmpty();

        cluster.failing = _ -> false;
        cluster.until("it runs", () -> !cluster.kubelet.running("c").isEmpty());
    }

    @Test
    void aLateTimeDoesNotStartIfItsRecordIsAheadOfTheCache() {
        schedule();
        AtomicBoolean written = new AtomicBoolean();
        AtomicBoolean created = new AtomicBoolean();
        cluster.failing = request -> {
            if (request.method().equals("POST") && request.rawPath().endsWith("/jobs")) {
                created.set(true);
            }
            if (request.method().equals("GET") && request.rawPath().contains("/workloadrecords/cronjob.")
                    && written.compareAndSet(false, true)) {
                moveCursorToNow();
            }
            return false;
        };

        cluster.pass(Duration.ofMinutes(5));
        cluster.until("it reads the record", () -> written.get() || created.get());
        cluster.idle();

        assertThat(created).isFalse();
    }

    @Test
    void aRunIsNotAdmittedUntilItHasTakenItsGroup() {
        schedule("concurrencyGroup: db");
        AtomicInteger writes = new AtomicInteger();
        cluster.failing = request -> request.method().equals("POST") && request.rawPath().endsWith("/workloadrecords")
                && !cluster.all(Job.class).isEmpty() && writes.incrementAndGet() > 0;

        cluster.pass(Duration.ofMinutes(1));
        cluster.until("it has tried often", () -> writes.get() >= 5 || !cluster.kubelet.started("c").isEmpty());
        assertThat(cluster.all(Job.class)).singleElement().matches(job -> new Run(job).held());

        cluster.failing = _ -> false;
        cluster.until("it runs", () -> !cluster.kubelet.running("c").isEmpty());
    }

    /** Returns when the leader has nothing to do until 12:01. */
    private void schedule(String... fields) {
        cluster.apply(WorkloadKind.CRON_JOB, "c",
                "image: app, args: [c], timeZone: UTC, schedule: '1 * * * *', " + String.join(", ", fields));
        cluster.lead();
        cluster.until("it is scheduled", () -> !cluster.leader().clusterMoves().runRecords().isEmpty());
        cluster.idle();
    }

    /** As an earlier leader's write that has arrived late. */
    private void moveCursorToNow() {
        WorkloadRecord record = cluster.all(WorkloadRecord.class).stream()
                .filter(each -> each.getMetadata().getName().startsWith("cronjob.")).findFirst().orElseThrow();
        RunHistory.Schedule schedule = record.getSpec().schedule();
        record.setSpec(record.getSpec().with(new RunHistory.Schedule(schedule.expression(), schedule.timeZone(),
                cluster.clock.instant().toString(), "")));
        cluster.client.resource(record).update();
    }

    private boolean isMissed() {
        return !cluster.history("cronjob.").schedule().missed().isEmpty();
    }

    /** Only the list of this workload's Jobs fails, not that of an informer. */
    private boolean failsList(Exchange request) {
        boolean fails = request.rawPath().endsWith("/jobs")
                && URLDecoder.decode(request.rawQuery(), UTF_8).contains(Marks.APP + "=c");
        if (fails) {
            failedLists.incrementAndGet();
        }
        return fails;
    }
}
