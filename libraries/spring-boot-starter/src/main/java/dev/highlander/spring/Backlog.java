package dev.highlander.spring;

import dev.highlander.ownership.LastRun;
import dev.highlander.ownership.LeaseManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the scheduled times that an at-least-once job has missed or abandoned, and must still run. */
record Backlog(LeaseManager leases, JobRecords records, int limit) {
    private static final int FINGERPRINT_BITS = 20;
    private static final long FINGERPRINT_MASK = (1L << FINGERPRINT_BITS) - 1;

    /**
     * The scheduled times that still need a run.
     *
     * @param times oldest first: an abandoned run's, then those that no replica has started
     * @param truncated whether older times were left out because of the limit
     */
    record Due(List<Instant> times, boolean truncated) {}

    /** Returns the scheduled times that still need a run, up to and including {@code until}. */
    Due of(Job job, Instant until) throws InterruptedException {
        Optional<LastRun> last = leases.lastRun(records.names().job(job.name()));
        List<Instant> times = new ArrayList<>();
        // A run that holds the lease is listed too: if its replica has crashed, no later time may overtake it.
        last.filter(run -> run.status() == LastRun.Status.ABANDONED || run.status() == LastRun.Status.RUNNING)
                .ifPresent(run -> times.add(run.scheduledTime()));
        Instant after = last.isPresent() ? last.get().scheduledTime() : firstSeen(job, until);
        Instant changed = scheduleChanged(job, last);
        List<Instant> missed = job.latestTimes(after.isAfter(changed) ? after : changed, until, limit + 1);
        times.addAll(missed.subList(Math.max(0, missed.size() - limit), missed.size()));
        return new Due(times, missed.size() > limit);
    }

    /** A job that has never run owes no time from before its first deployment. That instant is the record {@code since}. */
    private Instant firstSeen(Job job, Instant until) throws InterruptedException {
        long recorded = records.read(job, "since");
        if (recorded == 0) {
            Instant first = job.created().isBefore(until) ? job.created() : until;
            recorded = records.raise(job, "since", first.toEpochMilli());
        }
        return Instant.ofEpochMilli(recorded - 1);
    }

    /**
     * When the first replica with the newest schedule started; 1970 if the schedule has never changed. The record {@code schedule} has that
     * time in milliseconds above the schedule's fingerprint, so a replica that started earlier cannot overwrite it.
     */
    private Instant scheduleChanged(Job job, Optional<LastRun> last) throws InterruptedException {
        long fingerprint = Math.max(1, job.fingerprint() & FINGERPRINT_MASK);
        long recorded = records.read(job, "schedule");
        if ((recorded & FINGERPRINT_MASK) != fingerprint) {
            // Without a record, only the last run can tell of another schedule.
            boolean changed = recorded != 0 || last.filter(run -> !job.isScheduled(run.scheduledTime())).isPresent();
            long own = ((changed ? job.created().toEpochMilli() : 0) << FINGERPRINT_BITS) | fingerprint;
            if (own > recorded) {
                recorded = records.raise(job, "schedule", own);
            }
        }
        return Instant.ofEpochMilli(recorded >> FINGERPRINT_BITS);
    }
}
