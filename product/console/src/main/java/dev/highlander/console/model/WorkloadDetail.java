package dev.highlander.console.model;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What is known of one workload beside its {@link WorkloadStatusView}.
 *
 * @param cause why it is in its state
 * @param guarded whether its pods take a lease before they run
 * @param hostProgram whether it runs as a plain process on a server, which archives its logs
 * @param spec as a JSON tree, without the values of environment variables; empty if it is invalid
 * @param pods the newest first
 * @param events about it and its pods, the newest first
 * @param cron of a cron job only
 * @param lastExit the last exit of its main container whose log was saved
 * @param warnings the settings in its spec that cannot work or have no effect
 */
public record WorkloadDetail(Cause cause, boolean guarded, boolean hostProgram, List<Condition> conditions,
        Map<String, Object> spec,
        List<Pod> pods, List<EventView> events, Optional<Cron> cron, Timeline timeline, Optional<Exit> lastExit,
        List<String> warnings) {
    /** Of a workload in containers, without warnings. */
    public WorkloadDetail(Cause cause, boolean guarded, List<Condition> conditions, Map<String, Object> spec,
            List<Pod> pods, List<EventView> events, Optional<Cron> cron, Timeline timeline, Optional<Exit> lastExit) {
        this(cause, guarded, false, conditions, spec, pods, events, cron, timeline, lastExit, List.of());
    }

    /** The same without a saved exit. */
    public WorkloadDetail(Cause cause, boolean guarded, List<Condition> conditions, Map<String, Object> spec,
            List<Pod> pods, List<EventView> events, Optional<Cron> cron, Timeline timeline) {
        this(cause, guarded, conditions, spec, pods, events, cron, timeline, Optional.empty());
    }

    /** Copies the collections. */
    public WorkloadDetail {
        conditions = List.copyOf(conditions);
        spec = Collections.unmodifiableMap(new LinkedHashMap<>(spec));
        pods = List.copyOf(pods);
        events = List.copyOf(events);
        warnings = List.copyOf(warnings);
    }

    /** The details that can be derived from the status alone. */
    public static WorkloadDetail of(WorkloadStatusView status) {
        return new WorkloadDetail(new Cause(status.phase(), status.healthy() ? "" : status.lastError()), false,
                List.of(), Map.of(), List.of(), List.of(), Optional.empty(), Timeline.UNKNOWN);
    }

    /** Why a workload is in its state: a one-word reason and a human-readable message. */
    public record Cause(String reason, String message) {}

    /** A Kubernetes-style condition; its status is {@code True}, {@code False} or {@code Unknown}. */
    public record Condition(String type, String status, String reason, String message, Optional<Instant> since) {}

    /**
     * A pod of the workload.
     *
     * @param role {@code holder} or {@code standby} with a guard, else empty
     * @param message why it is not scheduled or has failed; may be empty
     * @param containers the main container first
     */
    public record Pod(String name, String status, String node, String role, boolean ready, int restarts,
            Optional<Instant> createdAt, String message, List<Container> containers) {
        /** Copies the list. */
        public Pod {
            containers = List.copyOf(containers);
        }
    }

    /**
     * A container of a pod.
     *
     * @param state {@code waiting}, {@code running} or {@code terminated}
     * @param exitCode of its last exit, if it had one
     */
    public record Container(String name, String image, String state, String reason, String message, int restarts,
            Optional<Integer> exitCode) {}

    /**
     * The schedule and the runs of a cron job.
     *
     * @param next absent while it is suspended, or if the schedule has no further time
     * @param runs those whose Jobs are kept, the newest first
     * @param backlog absent unless it has been backfilled or has caught up
     */
    public record Cron(String schedule, String timeZone, boolean suspended, Optional<Instant> next, List<Run> runs,
            Optional<Backlog> backlog) {
        /** Copies the list. */
        public Cron {
            runs = List.copyOf(runs);
        }
    }

    /**
     * The progress of a cron job's backfills and catching up, in scheduled times.
     *
     * @param summary the counts in a sentence
     * @param next the time that starts next
     * @param failures the times that failed and have not succeeded since, also of earlier backfills
     */
    public record Backlog(String summary, int total, int waiting, int running, int succeeded, int failed,
            int cancelled, int missed, Optional<Instant> next, List<FailedTime> failures) {
        /** Copies the list. */
        public Backlog {
            failures = List.copyOf(failures);
        }
    }

    /** A past time whose run did not succeed. */
    public record FailedTime(Instant scheduledAt, String job, String message) {}

    /**
     * A run of a cron job.
     *
     * @param scheduledAt absent for a manual run
     * @param result {@code Waiting}, {@code Running}, {@code Succeeded}, {@code Stopped} or {@code Failed}
     * @param outcome the same, but a failure may also be {@code TimedOut} or {@code Interrupted}
     * @param message why it failed; may be empty
     * @param startedBy the author of a manual run; may be empty, as may {@code stoppedBy}
     */
    public record Run(String job, Optional<Instant> scheduledAt, Optional<Instant> startedAt,
            Optional<Instant> finishedAt, String result, String message, String outcome, int attempts,
            String startedBy, String stoppedBy) {}

    /** An exit of the main container, with its cause and its output. */
    public record Exit(String pod, int exitCode, Optional<Instant> at, List<String> log, String message) {
        /** Copies the list. */
        public Exit {
            log = List.copyOf(log);
        }
    }
}
