package dev.highlander.resources.custom;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.resources.schema.Field;
import java.util.List;

/**
 * The recorded runs, failures and schedule position of a workload, as stored in its {@link WorkloadRecord}. Times are
 * RFC 3339 in UTC, or empty.
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record RunHistory(
        @Field(doc = "Whether a process has completed.") Completion completion,
        @Field(doc = "A cron job's position in its schedule.") Schedule schedule,
        @Field(doc = "The last run of a cron job that ended.") LastRun lastRun,
        @Field(doc = "The last exit of the main container whose log was saved.") Exit lastExit,
        @Field(doc = "The last 100 ranges of a cron job's scheduled times whose runs all succeeded, each as FIRST/LAST ZONE SCHEDULE.") List<String> succeeded,
        @Field(doc = "Who ran the workload, oldest first. Only in a record whose name begins with timeline.") List<Period> timeline,
        @Field(doc = "The time since which the timeline is complete.") String timelineSince,
        @Field(doc = "The past times that a cron job has yet to run, and how those before them ended.") Backlog backlog,
        @Field(doc = "The failures of a process that count against maxRestarts.") Failures failures,
        @Field(doc = "A cron job's last 100 runs, oldest first. Only in a record whose name begins with runs.") List<RecordedRun> runs) {
    /** The empty value, for when nothing has been recorded. */
    public static final RunHistory EMPTY = new RunHistory(Completion.EMPTY, Schedule.EMPTY, LastRun.EMPTY, Exit.EMPTY,
            List.of(), List.of(), "", Backlog.EMPTY, Failures.EMPTY, List.of());

    /** Replaces nulls with empty values, because stored objects may omit fields. */
    public RunHistory {
        completion = requireNonNullElse(completion, Completion.EMPTY);
        schedule = requireNonNullElse(schedule, Schedule.EMPTY);
        lastRun = requireNonNullElse(lastRun, LastRun.EMPTY);
        lastExit = requireNonNullElse(lastExit, Exit.EMPTY);
        succeeded = List.copyOf(requireNonNullElse(succeeded, List.of()));
        timeline = List.copyOf(requireNonNullElse(timeline, List.of()));
        timelineSince = requireNonNullElse(timelineSince, "");
        backlog = requireNonNullElse(backlog, Backlog.EMPTY);
        failures = requireNonNullElse(failures, Failures.EMPTY);
        runs = List.copyOf(requireNonNullElse(runs, List.of()));
    }

    /** Returns a copy with another {@code completion}. */
    public RunHistory with(Completion other) {
        return new RunHistory(other, schedule, lastRun, lastExit, succeeded, timeline, timelineSince, backlog, failures,
                runs);
    }

    /** Returns a copy with another {@code schedule}. */
    public RunHistory with(Schedule other) {
        return new RunHistory(completion, other, lastRun, lastExit, succeeded, timeline, timelineSince, backlog,
                failures, runs);
    }

    /** Returns a copy with another {@code lastRun}. */
    public RunHistory with(LastRun other) {
        return new RunHistory(completion, schedule, other, lastExit, succeeded, timeline, timelineSince, backlog,
                failures, runs);
    }

    /** Returns a copy with another {@code lastExit}. */
    public RunHistory with(Exit other) {
        return new RunHistory(completion, schedule, lastRun, other, succeeded, timeline, timelineSince, backlog,
                failures, runs);
    }

    /** Returns a copy with another {@code backlog}. */
    public RunHistory with(Backlog other) {
        return new RunHistory(completion, schedule, lastRun, lastExit, succeeded, timeline, timelineSince, other,
                failures, runs);
    }

    /** Returns a copy with other {@code succeeded} ranges. */
    public RunHistory withSucceeded(List<String> ranges) {
        return new RunHistory(completion, schedule, lastRun, lastExit, ranges, timeline, timelineSince, backlog,
                failures, runs);
    }

    /** Returns a copy with another timeline. */
    public RunHistory withTimeline(List<Period> periods, String since) {
        return new RunHistory(completion, schedule, lastRun, lastExit, succeeded, periods, since, backlog, failures,
                runs);
    }

    /** Returns a copy with other {@code failures}. */
    public RunHistory with(Failures other) {
        return new RunHistory(completion, schedule, lastRun, lastExit, succeeded, timeline, timelineSince, backlog,
                other, runs);
    }

    /** Returns a copy with other {@code runs}. */
    public RunHistory withRuns(List<RecordedRun> others) {
        return new RunHistory(completion, schedule, lastRun, lastExit, succeeded, timeline, timelineSince, backlog,
                failures, others);
    }

    /** The consecutive failures of all pods of a process. */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Failures(
            @Field(doc = "The spec that failed.") String fingerprint,
            @Field(doc = "How many pods have failed in a row.") int count,
            @Field(doc = "When the last one failed.") String time,
            @Field(doc = "The uids of the last pods that were counted, oldest first.") List<String> pods) {
        /** The empty value, for when nothing has been recorded. */
        public static final Failures EMPTY = new Failures("", 0, "", List.of());

        /** Replaces nulls with empty values, because stored objects may omit fields. */
        public Failures {
            fingerprint = requireNonNullElse(fingerprint, "");
            time = requireNonNullElse(time, "");
            pods = List.copyOf(requireNonNullElse(pods, List.of()));
        }
    }

    /** The completion of a process. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Completion(
            @Field(doc = "The spec that completed; empty after a change of the spec.") String fingerprint,
            @Field(doc = "When this was recorded.") String time,
            @Field(doc = "A digest of that spec which leaves out the controller's settings.") String work) {

        /** Creates an instance without a digest of the work. */
        public Completion(String fingerprint, String time) {
            this(fingerprint, time, "");
        }

        /** The empty value, for when nothing has been recorded. */
        public static final Completion EMPTY = new Completion("", "");

        /** Replaces nulls with empty values, because stored objects may omit fields. */
        public Completion {
            fingerprint = requireNonNullElse(fingerprint, "");
            work = requireNonNullElse(work, "");
            time = requireNonNullElse(time, "");
        }
    }

    /** The position of a cron job in its schedule. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Schedule(
            @Field(doc = "The schedule that is followed; empty while suspended.") String expression,
            @Field(doc = "Its time zone, if it names one.") String timeZone,
            @Field(doc = "No scheduled time up to this one is started any more.") String cursor,
            @Field(doc = "The last scheduled time that was missed, until a run starts on time again.") String missed) {

        /** The empty value, for when nothing has been recorded. */
        public static final Schedule EMPTY = new Schedule("", "", "", "");

        /** Replaces nulls with empty values, because stored objects may omit fields. */
        public Schedule {
            expression = requireNonNullElse(expression, "");
            timeZone = requireNonNullElse(timeZone, "");
            cursor = requireNonNullElse(cursor, "");
            missed = requireNonNullElse(missed, "");
        }
    }

    /** The result of a run. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record LastRun(
            @Field(doc = "Its Job.") String job,
            @Field(doc = "When it ended.") String time,
            @Field(doc = "Why it failed; empty if it succeeded.") String error) {

        /** The empty value, for when nothing has been recorded. */
        public static final LastRun EMPTY = new LastRun("", "", "");

        /** Replaces nulls with empty values, because stored objects may omit fields. */
        public LastRun {
            job = requireNonNullElse(job, "");
            time = requireNonNullElse(time, "");
            error = requireNonNullElse(error, "");
        }
    }

    /** An exit of the main container. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Exit(
            @Field(doc = "Identifies the attempt.") String id,
            @Field(doc = "The name of the pod.") String pod,
            @Field(doc = "The exit code.") int exitCode,
            @Field(doc = "When it exited.") String time,
            @Field(doc = "The start and end of its output, with timestamps.") String log,
            @Field(doc = "Why the attempt failed.") String message) {
        /** Creates an instance without a message. */
        public Exit(String id, String pod, int exitCode, String time, String log) {
            this(id, pod, exitCode, time, log, "");
        }

        /** The empty value, for when nothing has been recorded. */
        public static final Exit EMPTY = new Exit("", "", 0, "", "");

        /** Replaces nulls with empty values, because stored objects may omit fields. */
        public Exit {
            id = requireNonNullElse(id, "");
            pod = requireNonNullElse(pod, "");
            time = requireNonNullElse(time, "");
            log = requireNonNullElse(log, "");
            message = requireNonNullElse(message, "");
        }
    }

    /** One run of the main container, or with a guard one grant of the lease. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Period(
            @Field(doc = "The ordinal of a persistent set's pod.") String slot,
            @Field(doc = "The name of the pod.") String pod,
            @Field(doc = "Its node.") String node,
            @Field(doc = "With a guard, the name of the Lease.") String lease,
            @Field(doc = "Without a guard, the uid of the pod.") String podUid,
            @Field(doc = "Without a guard, how often the container had restarted in its pod.") int restarts,
            @Field(doc = "The epoch; 0 if it is unknown.", min = 0, max = Long.MAX_VALUE) long epoch,
            @Field(doc = "When it began, if that was observed.") String from,
            @Field(doc = "When it ended, if that was observed.") String to,
            @Field(doc = "ONGOING, ENDED, or UNCONFIRMED if nobody reported its end.") String state,
            @Field(doc = "DIRECT if it followed straight on the period before, MISSED if others may lie between, or UNRELATED.") String predecessor,
            @Field(doc = "Why it ended, in one word.") String reason,
            @Field(doc = "Why it ended, as a human-readable message.") String message) {

        /** Replaces nulls with empty values, because stored objects may omit fields. */
        public Period {
            slot = requireNonNullElse(slot, "");
            pod = requireNonNullElse(pod, "");
            node = requireNonNullElse(node, "");
            lease = requireNonNullElse(lease, "");
            podUid = requireNonNullElse(podUid, "");
            from = requireNonNullElse(from, "");
            to = requireNonNullElse(to, "");
            state = requireNonNullElse(state, "");
            predecessor = requireNonNullElse(predecessor, "");
            reason = requireNonNullElse(reason, "");
            message = requireNonNullElse(message, "");
        }
    }
}
