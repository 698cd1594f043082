package dev.highlander.resources.custom;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.resources.schema.Field;

/** One start of a workload's program. Times are RFC 3339 in UTC, or empty. */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record Attempt(
        @Field(doc = "The uid of its pod, and the number of restarts in that pod before it.") String id,
        @Field(doc = "The name of its pod.") String pod,
        @Field(doc = "The main container, or the init container in which the attempt ended.") String container,
        @Field(doc = "When it started.") String startedAt,
        @Field(doc = "When it ended, if that is known.") String finishedAt,
        @Field(doc = "Its outcome.") RunResult result,
        @Field(doc = "Why it did not succeed, in one word.") Cause cause,
        @Field(doc = "The exit code; -1 if there is none.") int exitCode,
        @Field(doc = "Why it did not succeed.") String message,
        @Field(doc = "The start and end of its output with timestamps, if they are kept.") String output,
        @Field(doc = "The server on which a host program ran.") String server) {

    /** Why an attempt did not succeed. */
    public enum Cause {
        None, ExitCode, Signal, OOMKilled, Probe, InitContainer, StartFailed, Deadline, StopRequested, PodDeleted,
        Evicted, LeaseLost, NodeLost
    }

    /** Replaces nulls with empty values, because stored objects may omit fields. */
    public Attempt {
        id = requireNonNullElse(id, "");
        pod = requireNonNullElse(pod, "");
        container = requireNonNullElse(container, "");
        startedAt = requireNonNullElse(startedAt, "");
        finishedAt = requireNonNullElse(finishedAt, "");
        message = requireNonNullElse(message, "");
        output = requireNonNullElse(output, "");
        server = requireNonNullElse(server, "");
        result = requireNonNullElse(result, RunResult.Running);
        cause = requireNonNullElse(cause, Cause.None);
    }

    /** Returns a copy with another outcome. */
    public Attempt with(RunResult outcome, Cause why, String text) {
        return new Attempt(id, pod, container, startedAt, finishedAt, outcome, why, exitCode, text, output, server);
    }

    /** Returns a copy with other log lines. */
    public Attempt withOutput(String lines) {
        return new Attempt(id, pod, container, startedAt, finishedAt, result, cause, exitCode, message, lines, server);
    }
}
