package dev.highlander.spring;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which jobs are blocked on this replica, for the health check. A job is blocked if its latest run could not
 * start, or must be repeated before later runs can start. Thread-safe.
 */
final class BlockedJobs {
    /** An older failure says little: another replica may have run the job since, and a daily job has had no new try. */
    private static final Duration REMEMBERED = Duration.ofMinutes(1);

    private record Failure(String reason, long at) {}

    private final TimeSource time;
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();

    BlockedJobs(TimeSource time) {
        this.time = time;
    }

    void block(Job job, String reason) {
        failures.put(job.name(), new Failure(reason, time.nanos()));
    }

    void unblock(Job job) {
        failures.remove(job.name());
    }

    /** The reasons, by the job's name. */
    Map<String, String> reasons() {
        Map<String, String> reasons = new TreeMap<>();
        failures.forEach((job, failure) -> {
            if (time.since(failure.at()).compareTo(REMEMBERED) < 0) {
                reasons.put(job, failure.reason());
            }
        });
        return reasons;
    }
}
