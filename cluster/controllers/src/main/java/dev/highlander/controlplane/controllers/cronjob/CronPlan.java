package dev.highlander.controlplane.controllers.cronjob;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.cronjob.CronEvent.Reason;
import dev.highlander.controlplane.controllers.job.JobConditions;
import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.cron.CronSchedule;
import dev.highlander.reconcile.Events;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The plan of one CronJob reconciliation, applied in this order: delete Jobs, create one, write the status.
 *
 * @param deleted Jobs that exceed the history limits or are being replaced
 * @param due the scheduled time to create a Job for, or null
 * @param status the new status, before {@link #with} adds the new Job
 * @param news the events to record
 * @param next the next scheduled time, or null if there is none
 */
record CronPlan(List<Job> deleted, @Nullable Instant due, CronJobStatus status, List<CronEvent> news,
        @Nullable Instant next) {
    /** More missed start times than this suggest clock skew, and cause a warning. */
    private static final int MANY = 100;

    /** The most recent unmet scheduled time, as {@code time} or, past the starting deadline, as {@code tooLate}. */
    private record Due(@Nullable Instant time, boolean manyMissed, @Nullable Instant tooLate, @Nullable Instant next) {}

    /**
     * Computes the plan.
     *
     * @param jobs all Jobs that the CronJob controls
     * @param zone the default time zone
     */
    static CronPlan of(CronJob cronJob, Collection<Job> jobs, Instant now, ZoneId zone) {
        CronJobSpec spec = cronJob.getSpec();
        List<CronEvent> news = new ArrayList<>();
        List<Job> deleted = new ArrayList<>(oldest(cronJob, jobs, "Complete", spec.getSuccessfulJobsHistoryLimit()));
        deleted.addAll(oldest(cronJob, jobs, "Failed", spec.getFailedJobsHistoryLimit()));
        CronJobStatus status = status(cronJob, jobs, deleted, news);
        Due due = cronJob.getMetadata().getDeletionTimestamp() != null || Boolean.TRUE.equals(spec.getSuspend())
                ? new Due(null, false, null, null)
                : due(cronJob, status.getLastScheduleTime(), now, zone, news);
        if (due.tooLate != null) {
            news.add(CronEvent.of(Reason.MISS_SCHEDULE, CronEvent.time(due.tooLate), due.tooLate));
        }
        if (due.time == null) {
            return new CronPlan(deleted, null, status, news, due.next);
        }
        if (!status.getActive().isEmpty() && "Forbid".equals(spec.getConcurrencyPolicy())) {
            news.add(CronEvent.of(Reason.JOB_ALREADY_ACTIVE, "", due.time));
            return new CronPlan(deleted, null, status, news, due.next);
        }
        if (due.manyMissed) {
            news.add(CronEvent.of(Reason.TOO_MANY_MISSED_TIMES, "", due.time));
        }
        CronJobStatus after = status;
        if ("Replace".equals(spec.getConcurrencyPolicy())) {
            jobs.stream().filter(job -> refers(status.getActive(), job)).forEach(deleted::add);
            after = new CronJobStatusBuilder(status).withActive(List.of()).build();
        }
        return new CronPlan(deleted, due.time, after, news, due.next);
    }

    /** Adds a newly created Job to the status. */
    static CronJobStatus with(CronJobStatus status, Job job, Instant time) {
        CronJobStatusBuilder after = new CronJobStatusBuilder(status).withLastScheduleTime(time.toString());
        return after.addToActive(Events.reference(job)).build();
    }

    /**
     * Computes the active Jobs and the last schedule and success times. A Job whose status write was lost is recognised
     * by its scheduled time. Otherwise it would escape the concurrency policy and be created again.
     */
    private static CronJobStatus status(CronJob cronJob, Collection<Job> jobs, List<Job> deleted,
            List<CronEvent> news) {
        CronJobStatus before = requireNonNullElse(cronJob.getStatus(), new CronJobStatus());
        List<ObjectReference> active = new ArrayList<>();
        for (ObjectReference reference : requireNonNullElse(before.getActive(), List.<ObjectReference>of())) {
            Job job = find(jobs, one -> one.getMetadata().getUid().equals(reference.getUid()));
            JobCondition conclusion = job == null ? null : JobConditions.conclusion(job);
            if (job == null) {
                news.add(CronEvent.of(Reason.MISSING_JOB, reference.getName(), null));
            } else if (conclusion == null) {
                active.add(reference);
            } else if (!deleted.contains(job)) {
                news.add(CronEvent.of(Reason.SAW_COMPLETED_JOB,
                        reference.getName() + ", condition: " + conclusion.getType(), null));
            }
        }
        for (Job job : jobs) {
            if (JobConditions.conclusion(job) == null && !refers(active, job)) {
                if (CronJobs.scheduled(cronJob, job) != null) {
                    active.add(Events.reference(job));
                } else {
                    news.add(CronEvent.of(Reason.UNEXPECTED_JOB, nameOf(job), null));
                }
            }
        }
        // These timestamps have a uniform format, so they sort chronologically as strings.
        String last = jobs.stream().filter(job -> job.getStatus() != null)
                .map(job -> requireNonNullElse(job.getStatus().getCompletionTime(), "")).max(String::compareTo)
                .orElse("");
        String known = requireNonNullElse(before.getLastSuccessfulTime(), "");
        String latest = last.compareTo(known) > 0 ? last : known;
        Instant scheduled = jobs.stream().map(job -> CronJobs.scheduled(cronJob, job)).filter(Objects::nonNull)
                .max(Comparator.naturalOrder()).orElse(null);
        return new CronJobStatusBuilder(before).withActive(active)
                .withLastScheduleTime(unwritten(cronJob, scheduled)
                        ? String.valueOf(scheduled)
                        : before.getLastScheduleTime())
                .withLastSuccessfulTime(latest.isEmpty() ? null : latest).build();
    }

    /** Whether a scheduled time is later than the status's lastScheduleTime. */
    private static boolean unwritten(CronJob cronJob, @Nullable Instant scheduled) {
        String last = cronJob.getStatus() == null ? null : cronJob.getStatus().getLastScheduleTime();
        return scheduled != null && (last == null || scheduled.isAfter(Instant.parse(last)));
    }

    private static Due due(CronJob cronJob, @Nullable String scheduled, Instant now, ZoneId standard,
            List<CronEvent> news) {
        CronJobSpec spec = cronJob.getSpec();
        String named = spec.getTimeZone();
        ZoneId zone;
        CronSchedule schedule;
        try {
            zone = named == null ? standard : ZoneId.of(named, ZoneId.SHORT_IDS);
            schedule = CronSchedule.parse(spec.getSchedule());
        } catch (DateTimeException e) {
            news.add(CronEvent.of(Reason.UNKNOWN_TIME_ZONE, named + ": " + e.getMessage(), null));
            return new Due(null, false, null, null);
        } catch (IllegalArgumentException e) {
            news.add(CronEvent.of(Reason.UNPARSEABLE_SCHEDULE, spec.getSchedule() + ": " + e.getMessage(), null));
            return new Due(null, false, null, null);
        }
        Instant from = Instant.parse(scheduled != null ? scheduled : cronJob.getMetadata().getCreationTimestamp());
        Optional<Instant> last = schedule.last(from, now, zone);
        Instant next = schedule.next(last.orElse(from), zone).orElse(null);
        if (last.isEmpty()) {
            return new Due(null, false, null, next);
        }
        Long deadline = spec.getStartingDeadlineSeconds();
        Instant oldest = deadline == null ? from : now.minusSeconds(deadline);
        if (deadline != null && !last.get().isAfter(oldest)) {
            return new Due(null, false, last.get(), next);
        }
        boolean many = schedule.count(oldest.isAfter(from) ? oldest : from, now, zone, MANY + 1) > MANY;
        return new Due(last.get(), many, null, next);
    }

    /** Returns the oldest Jobs with this terminal condition beyond the history limit. A null limit keeps all. */
    private static List<Job> oldest(CronJob cronJob, Collection<Job> jobs, String conclusion, @Nullable Integer limit) {
        List<Job> ended = jobs.stream().filter(job -> {
            JobCondition found = JobConditions.conclusion(job);
            // The status may name a Job without a controller, which is not ours to delete.
            return found != null && found.getType().equals(conclusion) && ClusterView.controllerOf(job) != null
                    && job.getMetadata().getDeletionTimestamp() == null
                    && !unwritten(cronJob, CronJobs.scheduled(cronJob, job));
        }).sorted(Comparator.comparing((Job job) -> requireNonNullElse(job.getStatus().getStartTime(), "9"))
                .thenComparing(CronPlan::nameOf)).toList();
        return limit == null ? List.of() : ended.subList(0, Math.max(0, ended.size() - limit));
    }

    private static boolean refers(List<ObjectReference> references, Job job) {
        return references.stream().anyMatch(one -> job.getMetadata().getUid().equals(one.getUid()));
    }

    private static @Nullable Job find(Collection<Job> jobs, Predicate<Job> which) {
        return jobs.stream().filter(which).findFirst().orElse(null);
    }

    private static String nameOf(Job job) {
        return job.getMetadata().getName();
    }

    /** Returns the time until the next Job is due, plus a margin so that the controller does not wake too early. */
    @Nullable
    Duration left(Instant now) {
        return next == null ? null : Duration.between(now, next).plus(100, ChronoUnit.MILLIS);
    }
}
