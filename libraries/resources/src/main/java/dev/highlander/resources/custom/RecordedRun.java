package dev.highlander.resources.custom;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.resources.schema.Field;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The attempts of a cron job for one scheduled time, or for one manual request. Times are RFC 3339 in UTC, or empty.
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record RecordedRun(
        @Field(doc = "The name of its first Job.") String name,
        @Field(doc = "Its scheduled time; empty for a manual run.") String scheduledAt,
        @Field(doc = "When it started.") String startedAt,
        @Field(doc = "When it ended.") String finishedAt,
        @Field(doc = "Its outcome.") RunResult result,
        @Field(doc = "Why it did not succeed.") String message,
        @Field(doc = "How many attempts it made.") int attemptCount,
        @Field(doc = "Its last attempts, oldest first, as far as they were observed and there is room.") List<Attempt> attempts,
        @Field(doc = "The values of its cron job's parameters, as far as there is room.") Map<String, String> parameters,
        @Field(doc = "Who started it with `highlander run` or the console; empty for a scheduled time.") String startedBy,
        @Field(doc = "Who stopped it.") String stoppedBy) {
    /** Creates an instance without parameters. */
    public RecordedRun(String name, String scheduledAt, String startedAt, String finishedAt, RunResult result,
            String message, int attemptCount, List<Attempt> attempts) {
        this(name, scheduledAt, startedAt, finishedAt, result, message, attemptCount, attempts, Map.of(), "", "");
    }

    /** Replaces nulls with empty values, because stored objects may omit fields. */
    public RecordedRun {
        name = requireNonNullElse(name, "");
        scheduledAt = requireNonNullElse(scheduledAt, "");
        startedAt = requireNonNullElse(startedAt, "");
        finishedAt = requireNonNullElse(finishedAt, "");
        message = requireNonNullElse(message, "");
        result = requireNonNullElse(result, RunResult.Running);
        attempts = List.copyOf(requireNonNullElse(attempts, List.of()));
        parameters = Collections.unmodifiableMap(new TreeMap<>(requireNonNullElse(parameters, Map.of())));
        startedBy = requireNonNullElse(startedBy, "");
        stoppedBy = requireNonNullElse(stoppedBy, "");
    }

    /** Returns a copy with another outcome. */
    public RecordedRun with(RunResult outcome, String text, String endedAt) {
        return new RecordedRun(name, scheduledAt, startedAt, endedAt, outcome, text, attemptCount, attempts,
                parameters, startedBy, stoppedBy);
    }

    /** Returns a copy with other details of its attempts. */
    public RecordedRun withAttempts(List<Attempt> others) {
        return new RecordedRun(name, scheduledAt, startedAt, finishedAt, result, message, attemptCount, others,
                parameters, startedBy, stoppedBy);
    }

    /** Returns a copy with other {@code parameters}. */
    public RecordedRun withParameters(Map<String, String> others) {
        return new RecordedRun(name, scheduledAt, startedAt, finishedAt, result, message, attemptCount, attempts,
                others, startedBy, stoppedBy);
    }
}
