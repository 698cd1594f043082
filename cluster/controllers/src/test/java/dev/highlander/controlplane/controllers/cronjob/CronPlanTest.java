package dev.highlander.controlplane.controllers.cronjob;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.controllers.cronjob.CronEvent.Reason;
import dev.highlander.reconcile.Events;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronPlanTest {
    /** In these tests the CronJob is created at 11:59:30 and is due every minute. */
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void aJobIsMadeForTheMinuteThatHasCome() {
        CronPlan early = plan(cronJob().build(), NOON.minusSeconds(10));
        assertThat(early.due()).isNull();
        assertThat(early.left(NOON.minusSeconds(10))).isEqualTo(Duration.ofMillis(10_100));

        CronJob cronJob = cronJob().editSpec().withTimeZone("Europe/Berlin").editJobTemplate().withNewMetadata()
                .addToLabels("a", "b").endMetadata().endJobTemplate().endSpec().build();
        CronPlan plan = plan(cronJob, NOON.plusSeconds(2));
        assertThat(plan.due()).isEqualTo(NOON);
        Job job = CronJobs.create(cronJob, NOON);
        assertThat(job.getMetadata().getName()).isEqualTo("c-" + NOON.getEpochSecond() / 60);
        assertThat(job.getMetadata().getLabels()).containsEntry("a", "b");
        assertThat(job.getMetadata().getAnnotations()).containsEntry("batch.kubernetes.io/cronjob-scheduled-timestamp",
                "2026-01-01T13:00:00+01:00");
        assertThat(job.getMetadata().getOwnerReferences().getFirst().getKind()).isEqualTo("CronJob");
    }

    @Test
    void aTurnThatStoppedAfterTheJobIsFinishedAndMakesNoOther() {
        Job made = job(NOON, null);
        CronPlan plan = plan(cronJob().build(), NOON.plusSeconds(2), made);
        assertThat(plan.due()).isNull();
        assertThat(plan.news()).isEmpty();
        assertThat(plan.status().getActive()).extracting(ObjectReference::getName)
                .containsExactly(made.getMetadata().getName());
        assertThat(plan.status().getLastScheduleTime()).isEqualTo(NOON.toString());
    }

    @Test
    void concurrencyPolicyForbidsOrReplacesActiveJob() {
        Job running = job(NOON, null);
        CronJob cronJob = cronJob().withNewStatus().withLastScheduleTime(NOON.toString())
                .addToActive(Events.reference(running)).endStatus().build();
        Instant next = NOON.plusSeconds(60);
        assertThat(plan(cronJob, next, running).due()).isEqualTo(next);
        assertThat(plan(cronJob, next, running).deleted()).isEmpty();

        CronPlan forbidden = plan(with(cronJob, "Forbid"), next, running);
        assertThat(forbidden.due()).isNull();
        assertThat(forbidden.news()).extracting(CronEvent::reason).containsExactly(Reason.JOB_ALREADY_ACTIVE);
        assertThat(forbidden.next()).isEqualTo(next.plusSeconds(60));

        CronPlan replaced = plan(with(cronJob, "Replace"), next, running);
        assertThat(replaced.deleted()).containsExactly(running);
        assertThat(replaced.due()).isEqualTo(next);
        assertThat(replaced.status().getActive()).isEmpty();
    }

    @Test
    void startsForbiddenRunOnceActiveJobCompletes() {
        Job over = job(NOON, "Complete");
        CronJob cronJob = with(cronJob().withNewStatus().withLastScheduleTime(NOON.toString())
                .addToActive(Events.reference(over)).endStatus().build(), "Forbid");
        CronPlan plan = plan(cronJob, NOON.plusSeconds(200), over);
        assertThat(plan.due()).isEqualTo(NOON.plusSeconds(180));
        assertThat(plan.news()).extracting(CronEvent::message)
                .containsExactly("Saw completed job: " + over.getMetadata().getName() + ", condition: Complete");
        assertThat(plan.status().getLastSuccessfulTime()).isEqualTo("2026-01-01T12:00:30Z");
    }

    @Test
    void manyMissedTimesGiveOneJobAndAnEvent() {
        CronPlan plan = plan(cronJob().build(), NOON.plus(Duration.ofHours(2)));
        assertThat(plan.due()).isEqualTo(NOON.plus(Duration.ofHours(2)));
        assertThat(plan.news()).extracting(CronEvent::reason).containsExactly(Reason.TOO_MANY_MISSED_TIMES);
        CronJob hasty = cronJob().editSpec().withStartingDeadlineSeconds(200L).endSpec().build();
        assertThat(plan(hasty, NOON.plus(Duration.ofHours(2))).news()).isEmpty();
    }

    @Test
    void aJobThatWouldBeginTooLateIsLeftOut() {
        CronJob cronJob = cronJob().editSpec().withSchedule("0 * * * *").withStartingDeadlineSeconds(20L).endSpec()
                .build();
        assertThat(plan(cronJob, NOON.plusSeconds(19)).due()).isEqualTo(NOON);
        CronPlan late = plan(cronJob, NOON.plusSeconds(20));
        assertThat(late.due()).isNull();
        assertThat(late.next()).isEqualTo(NOON.plusSeconds(3600));
        assertThat(late.news()).extracting(CronEvent::message)
                .containsExactly("Missed scheduled time to start a job: Thu, 01 Jan 2026 12:00:00 +0000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"suspended", "deleted", "no schedule", "no zone"})
    void suspendedDeletedOrInvalidCronJobIsNeverDue(String what) {
        CronJobBuilder cronJob = cronJob();
        switch (what) {
            case "suspended" -> cronJob.editSpec().withSuspend(true).endSpec();
            case "deleted" -> cronJob.editMetadata().withDeletionTimestamp(NOON.toString()).endMetadata();
            case "no schedule" -> cronJob.editSpec().withSchedule("often").endSpec();
            default -> cronJob.editSpec().withTimeZone("Moon/Base").endSpec();
        }
        CronPlan plan = plan(cronJob.build(), NOON.plusSeconds(100));
        assertThat(plan.due()).isNull();
        assertThat(plan.left(NOON)).isNull();
        assertThat(plan.news()).hasSize(what.startsWith("no ") ? 1 : 0);
    }

    @Test
    void theOldestEndedJobsGoFirst() {
        Job[] jobs = {job(NOON, "Complete"), job(NOON.plusSeconds(60), "Complete"),
            job(NOON.plusSeconds(120), "Failed"),
            job(NOON.plusSeconds(180), "Complete"), job(NOON.plusSeconds(240), "Failed")};
        CronJob cronJob = cronJob().editSpec().withSuccessfulJobsHistoryLimit(2).withFailedJobsHistoryLimit(0)
                .withSuspend(true).endSpec().withNewStatus()
                .withLastScheduleTime(NOON.plusSeconds(180).toString()).endStatus().build();
        // The last Job is not yet recorded in the status, so deleting it would run it again.
        assertThat(plan(cronJob, NOON.plusSeconds(300), jobs).deleted()).containsExactly(jobs[0], jobs[2]);
    }

    @Test
    void reportsAndIgnoresUnexpectedJob() {
        Job manual = new JobBuilder(job(NOON, null)).editMetadata().withName("by-hand").endMetadata().build();
        CronPlan plan = plan(with(cronJob().build(), "Forbid"), NOON.plusSeconds(1), manual);
        assertThat(plan.due()).isEqualTo(NOON);
        assertThat(plan.news()).extracting(CronEvent::reason).containsExactly(Reason.UNEXPECTED_JOB);
        assertThat(plan.status().getActive()).isEmpty();
    }

    @Test
    void anActiveJobThatIsGoneIsForgotten() {
        CronJob cronJob = cronJob().withNewStatus().withLastScheduleTime(NOON.toString())
                .addToActive(Events.reference(job(NOON, null))).endStatus().build();
        CronPlan plan = plan(cronJob, NOON.plusSeconds(1));
        assertThat(plan.status().getActive()).isEmpty();
        assertThat(plan.news()).extracting(CronEvent::reason).containsExactly(Reason.MISSING_JOB);
    }

    /** In New York the clocks go from 2:00 to 3:00 on 8 March 2026, and from 2:00 back to 1:00 on 1 November. */
    @ParameterizedTest
    @CsvSource({"30 2 * * *,2026-03-07T12:00:00Z,2026-03-09T06:30:00Z",
        "30 3 * * *,2026-03-07T12:00:00Z,2026-03-08T07:30:00Z",
        "30 1 * * *,2026-10-31T12:00:00Z,2026-11-01T05:30:00Z", "30 1 * * *,2026-11-01T05:30:00Z,2026-11-01T06:30:00Z",
        "30 1 * * *,2026-11-01T06:30:00Z,2026-11-02T06:30:00Z"})
    void theClocksOfTheTimeZoneDecide(String schedule, String last, String next) {
        CronJob cronJob = cronJob().editSpec().withSchedule(schedule).withTimeZone("America/New_York").endSpec()
                .withNewStatus().withLastScheduleTime(last).endStatus().build();
        Instant due = Instant.parse(next);
        assertThat(plan(cronJob, due.minusSeconds(1)).due()).isNull();
        assertThat(plan(cronJob, due.minusSeconds(1)).next()).isEqualTo(due);
        assertThat(plan(cronJob, due).due()).isEqualTo(due);
    }

    @Test
    void aCronJobWithoutATimeZoneFollowsTheControllers() {
        CronJob cronJob = cronJob().editSpec().withSchedule("0 13 * * *").endSpec().build();
        assertThat(CronPlan.of(cronJob, List.of(), NOON, ZoneId.of("Europe/Berlin")).due()).isEqualTo(NOON);
        assertThat(CronPlan.of(cronJob, List.of(), NOON, ZoneOffset.UTC).due()).isNull();
    }

    private static CronPlan plan(CronJob cronJob, Instant now, Job... jobs) {
        return CronPlan.of(cronJob, List.of(jobs), now, ZoneOffset.UTC);
    }

    private static CronJobBuilder cronJob() {
        return new CronJobBuilder().withNewMetadata().withName("c").withNamespace("ns").withUid("cron")
                .withCreationTimestamp("2026-01-01T11:59:30Z").endMetadata().withNewSpec().withSchedule("* * * * *")
                .withConcurrencyPolicy("Allow").withNewJobTemplate().withNewSpec().endSpec().endJobTemplate().endSpec();
    }

    private static CronJob with(CronJob cronJob, String policy) {
        return new CronJobBuilder(cronJob).editSpec().withConcurrencyPolicy(policy).endSpec().build();
    }

    private static Job job(Instant scheduled, @Nullable String conclusion) {
        JobBuilder job = new JobBuilder(CronJobs.create(cronJob().build(), scheduled)).editMetadata()
                .withUid(scheduled.toString()).endMetadata().withNewStatus().withStartTime(scheduled.toString())
                .endStatus();
        if (conclusion != null) {
            job.editStatus().addNewCondition().withType(conclusion).withStatus("True").endCondition()
                    .withCompletionTime(conclusion.equals("Complete") ? scheduled.plusSeconds(30).toString() : null)
                    .endStatus();
        }
        return job.build();
    }
}
