package dev.highlander.resources.custom;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.resources.schema.Field;
import java.util.List;

/**
 * The past scheduled times that a cron job must still run, because of a backfill or to catch up, and the results of
 * those that it has already run. Times are RFC 3339 in UTC.
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record Backlog(
        @Field(doc = "The times that have not started.") List<Owed> owed,
        @Field(doc = "The times whose Jobs may start or have started, and have no result yet.") List<Started> started,
        @Field(doc = "The last 1000 times that failed and have not succeeded since.") List<Failure> failures,
        @Field(doc = "How many times have ended since the backlog was last empty.") Counts counts) {

    /** The empty value, for when nothing has been recorded. */
    public static final Backlog EMPTY = new Backlog(List.of(), List.of(), List.of(), Counts.ZERO);

    /** Replaces nulls with empty values, because stored objects may omit fields. */
    public Backlog {
        owed = List.copyOf(requireNonNullElse(owed, List.of()));
        started = List.copyOf(requireNonNullElse(started, List.of()));
        failures = List.copyOf(requireNonNullElse(failures, List.of()));
        counts = requireNonNullElse(counts, Counts.ZERO);
    }

    /** Consecutive times of one schedule, which later edits of the workload's schedule do not change. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Owed(
            @Field(doc = "The first time.") String first,
            @Field(doc = "The last time.") String last,
            @Field(doc = "How many times there are.") int count,
            @Field(doc = "The schedule that gives the times between them.") String expression,
            @Field(doc = "Its time zone.") String timeZone,
            @Field(doc = "Whether these times come from catchUpPolicy rather than from a backfill.") boolean catchUp) {}

    /** A scheduled time for which a Job has been created. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Started(
            @Field(doc = "The scheduled time.") String time,
            @Field(doc = "The name of its first Job.") String job,
            @Field(doc = "The schedule to which the time belongs.") String expression,
            @Field(doc = "Its time zone.") String timeZone,
            @Field(doc = "Whether it was cancelled, so that no further Job starts for it.") boolean cancelled) {}

    /** A time whose run did not succeed. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Failure(
            @Field(doc = "The scheduled time.") String time,
            @Field(doc = "The name of its last Job.") String job,
            @Field(doc = "Why it failed.") String error) {}

    /** How many times have ended in each way. */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Counts(
            @Field(doc = "Times that succeeded.") int succeeded,
            @Field(doc = "Times that failed.") int failed,
            @Field(doc = "Times that were cancelled.") int cancelled,
            @Field(doc = "Times that were past startingDeadlineSeconds.") int missed) {

        /** The counts before any run has ended. */
        public static final Counts ZERO = new Counts(0, 0, 0, 0);
    }
}
