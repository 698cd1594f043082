package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import java.util.Optional;

/** Deadlines, the retry limit and the history limits of a cron job, under the names that Kubernetes uses. */
public record RunLimits(
        @Field(doc = "A run that cannot start within this many seconds of its time is missed; no deadline by default.", min = 1) Optional<Long> startingDeadlineSeconds,
        @Field(doc = "A run times out after this many seconds, including its retries; no deadline by default.", min = 1) Optional<Long> activeDeadlineSeconds,
        @Field(doc = "How often a failed or interrupted attempt is retried; 6 by default, and 0 for a host program. With 0, the program starts once.", min = 0) Optional<Integer> backoffLimit,
        @Field(doc = "How many successful Jobs are kept; 3 by default.", min = 0) Optional<Integer> successfulJobsHistoryLimit,
        @Field(doc = "How many failed Jobs are kept; 1 by default.", min = 0) Optional<Integer> failedJobsHistoryLimit) {

    /** The limits of a cron job that sets none of these fields. */
    public static final RunLimits DEFAULTS = new RunLimits(Optional.empty(), Optional.empty(), Optional.empty(),
            Optional.empty(), Optional.empty());

    RunLimits withBackoffLimit(int limit) {
        return new RunLimits(startingDeadlineSeconds, activeDeadlineSeconds, Optional.of(limit),
                successfulJobsHistoryLimit, failedJobsHistoryLimit);
    }
}
