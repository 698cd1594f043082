package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.runs.Backlogs;
import dev.highlander.workloads.cron.rules.Run;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@link BacklogModel} leaves out: earlier versions, evictions, deletions, deadlines and other clusters. The clock starts at 12:00:30. */
@Timeout(180)
@Tag("integration")
class BackfillTest {
    private static final WorkloadKey KEY = new WorkloadKey(WorkloadKind.CRON_JOB, "default", "c");

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    BackfillTest() throws InterruptedException {}

    @Test
    void theRecordAndTheJobsOfVersion030AreTakenOver() {
        start("image: 'app:old'");
        cluster.stopLeader();
        WorkloadRecord record = cluster.all(WorkloadRecord.class).getFirst();
        record.setSpec(record.getSpec().withSucceeded(List.of(hour(1) + "/" + hour(3))));
        cluster.client.resource(record).update();
        IntStream.rangeClosed(4, 7).forEach(hour -> createJobOf030(hour, hour == 4));
        cluster.until("the admitted Job runs", () -> runs().size() == 1);
        write("image: 'app:new'");
        cluster.standby();
        assertThatThrownBy(this::cancel).hasMessageContaining("has waiting Jobs of version 0.3.0");

        cluster.lead();
        cluster.until("only the active Job is left",
                () -> cluster.all(Job.class).size() == 1 && backlog().started().size() == 1);
        assertThat(backlog().owed()).singleElement().extracting(Backlog.Owed::count).isEqualTo(3);
        assertThat(backfill(1, 7)).contains("queued 0 of 7");
        IntStream.rangeClosed(1, 4).forEach(run -> end(run, 0));

        assertThat(runs()).map(pod -> hourOf(pod) + " " + pod.getSpec().getContainers().getFirst().getImage())
                .containsExactly("4 app:old", "5 app:new", "6 app:new", "7 app:new");
        assertThat(backlog().counts()).isEqualTo(new Backlog.Counts(4, 0, 0, 0));
        assertThat(cluster.history("cronjob.c.").succeeded())
                .containsExactly(hour(1) + "/" + hour(7) + " UTC 0 * * * *");
    }

    @Test
    void failedAndDeletedRunsStayListedUntilTheySucceedOrAreDismissed() {
        start("image: app, backoffLimit: 0");
        String _ = backfill(1, 3);
        end(1, 3);
        cluster.until("the second runs", () -> runs().size() == 2);
        cluster.client.batch().v1().jobs().inNamespace("default")
                .withName(runs().getLast().getMetadata().getOwnerReferences().getFirst().getName()).delete();
        end(3, 0);
        cluster.until("it is unhealthy", () -> cluster.reason("c").equals("BackfillFailed"));
        assertThat(cluster.status("c").condition(Condition.READY).orElseThrow().status().name()).isEqualTo("True");
        assertThat(backlog().failures()).map(Backlog.Failure::time).containsExactly(hour(1).toString(),
                hour(2).toString());

        assertThat(backfill(2, 3)).contains("queued 1 of 2");
        end(4, 0);
        assertThat(cancel()).endsWith("no runs are queued; dismissed 1 scheduled time that failed");
        cluster.until("it is healthy", () -> cluster.status("c").healthy());
        assertThat(runs()).map(BackfillTest::hourOf).containsExactly(1, 2, 3, 2);
    }

    @Test
    void anEvictionThatIsReportedLateTakesTheSuccessBack() {
        start("image: app");
        String _ = backfill(1, 1);
        cluster.until("it runs", () -> runs().size() == 1);
        cluster.kubelet.stopQuietly(runs().getFirst());
        cluster.until("it counts as a success", () -> backlog().counts().succeeded() == 1);

        cluster.warn(runs().getFirst(), "Evicted", "Usage of EmptyDir volume exceeds the limit");
        cluster.until("it runs again", () -> runs().size() == 2);
        assertThat(cluster.history("cronjob.c.").succeeded()).isEmpty();
        end(2, 0);
        assertThat(backlog().counts()).isEqualTo(new Backlog.Counts(1, 0, 0, 0));
    }

    @Test
    void aRetryIsHeldByASuspensionAndDroppedByACancellation() {
        start("image: app");
        String _ = backfill(1, 2);
        cluster.until("it runs", () -> runs().size() == 1);
        write("image: app, suspend: true");
        cluster.until("it is suspended", () -> cluster.status("c").phase() == Phase.Suspended);
        cluster.kubelet.evict(runs().getFirst());
        cluster.until("the retry waits", () -> cluster.all(Job.class).stream().map(job -> job.getSpec().getSuspend())
                .toList().equals(List.of(true)));

        String _ = cancel();
        cluster.until("both are cancelled", () -> backlog().counts().cancelled() == 2);
        assertThat(cluster.all(Job.class)).isEmpty();
        assertThat(runs()).hasSize(1);
    }

    @Test
    void catchingUpKeepsItsDeadlineAndTellsOtherClustersWhatIsOwed() {
        start("image: app, catchUpPolicy: All, startingDeadlineSeconds: 9000");
        cluster.pass(Duration.ofHours(5));
        cluster.until("the first time within the deadline runs", () -> runs().size() == 1);

        assertThat(runs()).map(BackfillTest::hourOf).containsExactly(15);
        assertThat(backlog().counts().missed()).isEqualTo(2);
        assertThat(cluster.leader().clusterMoves().runRecords().get(KEY.toString())).endsWith(" 2027-03-01T15:59:59Z");
    }

    @Test
    void anOutdatedCrdRefusesABackfillAndLosesNoTime() {
        start("image: app, catchUpPolicy: All");
        cluster.client.apiextensions().v1().customResourceDefinitions()
                .withName("workloadrecords.highlander.plexobject.io").patch(PatchContext.of(PatchType.JSON),
                        """
                                [{"op": "remove", "path": "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/backlog"}]""");
        cluster.idle();
        assertThatThrownBy(() -> backfill(1, 2))
                .hasMessageContaining("CRD of WorkloadRecords is of an earlier version");

        cluster.pass(Duration.ofHours(3));
        cluster.until("it says why", () -> cluster.status("c").lastError().contains("CRD of WorkloadRecords"));
        assertThat(cluster.history("cronjob.c.").schedule().cursor()).isEqualTo(WorkloadCluster.START.toString());
    }

    /** That version wrote the same Job without the annotation of the backlog. */
    private void createJobOf030(int hour, boolean admitted) {
        Job job = Run.backfill(cluster.all(CronJob.class).getFirst(), hour(hour), 0);
        job.getMetadata().getAnnotations().remove("highlander.plexobject.io/first-job");
        if (admitted) {
            job.getSpec().setSuspend(false);
            job.getMetadata().getAnnotations().put(Marks.ADMITTED, cluster.clock.instant().toString());
        }
        cluster.client.resource(job).create();
    }

    private void end(int run, int code) {
        cluster.until("run " + run + " has started", () -> runs().size() == run);
        Pod pod = runs().getLast();
        cluster.kubelet.exit(pod, code);
        cluster.until("it is recorded",
                () -> !Backlogs.pending(backlog()).test(Instant.parse(CronRunsTest.scheduledTime(pod))));
    }

    private void start(String spec) {
        write(spec);
        cluster.lead();
        cluster.until("it is scheduled",
                () -> cluster.status("c").phase() == Phase.Scheduled
                        && !cluster.leader().clusterMoves().runRecords().isEmpty());
    }

    private void write(String spec) {
        cluster.apply(WorkloadKind.CRON_JOB, "c",
                "args: [c], timeZone: UTC, schedule: '0 * * * *', restartPolicy: Never, " + spec);
    }

    private String backfill(int from, int to) {
        return cluster.leader().orders().backfill(KEY, hour(from), hour(to), false);
    }

    private String cancel() {
        return cluster.leader().orders().cancelBackfill(KEY);
    }

    private Backlog backlog() {
        return cluster.history("cronjob.c.").backlog();
    }

    private List<Pod> runs() {
        return cluster.kubelet.started("c");
    }

    private static Instant hour(int hour) {
        return Instant.parse("2027-03-01T00:00:00Z").plus(Duration.ofHours(hour));
    }

    private static int hourOf(Pod pod) {
        return Integer.parseInt(CronRunsTest.scheduledTime(pod).substring(11, 13));
    }
}
