package dev.highlander.console.model;

import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Executes the console's commands for workloads. Its methods may block on the API server. */
public interface WorkloadControl {
    /** A command for a workload. */
    enum Order {
        /** Stops it until it is resumed. */
        SUSPEND,
        /** Ends a suspension. */
        RESUME,
        /** Replaces its pods. */
        RESTART,
        /** Starts a run of a cron job now. */
        RUN
    }

    /** A workload's kind, namespace and name. */
    record Name(WorkloadStatusView.Kind kind, String namespace, String name) {
        @Override
        public String toString() {
            return kind.type() + " " + namespace + "/" + name;
        }
    }

    /** The same control, which records an author with each command. */
    default WorkloadControl by(String author) {
        return this;
    }

    /**
     * Executes a command.
     *
     * @return a sentence that describes the result
     * @throws RefusedException if the workload's state does not allow it, or the API server rejects it; nothing has
     *     changed then
     */
    String carryOut(Order order, Name workload);

    /**
     * Starts a run of a cron job now.
     *
     * @throws RefusedException as {@link #carryOut}
     */
    default StartedRun startRun(Name workload) {
        return new StartedRun("", carryOut(Order.RUN, workload));
    }

    /**
     * The same, with values for some of the cron job's {@code parameters}.
     *
     * @throws RefusedException as {@link #carryOut}
     */
    default StartedRun startRun(Name workload, Map<String, String> parameters) {
        if (!parameters.isEmpty()) {
            throw new RefusedException("this controller cannot set parameters");
        }
        return startRun(workload);
    }

    /** The name of a run that was started, if it is known, and a sentence for the operator. */
    record StartedRun(String name, String message) {}

    /**
     * Stops the active runs of a cron job, or the named one.
     *
     * @return a sentence that describes the result
     * @throws RefusedException as {@link #carryOut}
     */
    default String stop(Name workload, Optional<String> run) {
        throw new RefusedException("this controller cannot stop runs");
    }

    /**
     * Sends a signal, such as {@code HUP}, to the command of a host program.
     *
     * @return a sentence that describes the result
     * @throws RefusedException unless it is known to have been sent
     */
    default String signal(Name workload, String signal) {
        throw new RefusedException("this controller cannot send signals");
    }

    /**
     * The runs of a cron job as JSON trees, the newest first.
     *
     * @param run only those of this name
     * @throws RefusedException if it is no cron job
     */
    default List<Object> runs(Name workload, Optional<String> run) {
        throw new RefusedException("this controller keeps no history of runs");
    }

    /**
     * Opens the log of a run.
     *
     * @param run its name; empty for the last run
     * @param attempt its number, from 1; the last if empty
     * @throws RefusedException if there is none
     */
    default Log runLog(Name workload, String run, Optional<Integer> attempt, LogPart part) {
        throw new RefusedException("this controller keeps no history of runs");
    }

    /**
     * Has a guarded workload hand over to a standby.
     *
     * @param successor the standby's pod; any if empty
     * @return a sentence that describes the result
     * @throws RefusedException as {@link #carryOut}
     */
    default String switchover(Name workload, Optional<String> successor) {
        throw new RefusedException(workload + " has no guard");
    }

    /**
     * Queues a run for each scheduled time of a cron job from {@code from} to {@code to}, both included.
     *
     * @param force whether times that have succeeded run again
     * @return a sentence that describes the result
     * @throws RefusedException as {@link #carryOut}
     */
    default String backfill(Name workload, Instant from, Instant to, boolean force) {
        throw new RefusedException(workload + " cannot be backfilled by this controller");
    }

    /**
     * Drops the past times that a cron job has yet to run. If none waits or runs, it dismisses those that failed.
     *
     * @return a sentence that describes the result
     * @throws RefusedException as {@link #carryOut}
     */
    default String cancelBackfill(Name workload) {
        throw new RefusedException(workload + " cannot be backfilled by this controller");
    }

    /**
     * Keeps a workload from being moved or replaced, while its program runs on.
     *
     * @param workload empty for the whole tenant
     * @param reason may be empty
     * @return a sentence that describes the result
     * @throws RefusedException as {@link #carryOut}
     */
    default String pause(Optional<Name> workload, String reason) {
        throw new RefusedException("this controller cannot pause");
    }

    /**
     * Ends a pause.
     *
     * @param workload empty for the whole tenant; it need not exist any more
     * @return a sentence that describes the result
     * @throws RefusedException if a pause may remain; the message says where
     */
    default String unpause(Optional<Name> workload) {
        throw new RefusedException("this controller cannot pause");
    }

    /** How far a workload has followed its spec and its last order, as a value that is written as JSON. */
    default Object rollout(Name workload) {
        throw new RefusedException("this controller does not report rollouts");
    }

    /** The expected outage if a guarded workload's node is lost, as a JSON tree; empty without a guarded pod. */
    default Map<String, Object> expectedOutage(Name workload) {
        return Map.of();
    }

    /** The cluster's {@code nodes}, and what the {@code loss} of the named one or else of the first would do. May wait for the API server. */
    default Map<String, Object> nodeLoss(String node) {
        return Map.of("nodes", List.of());
    }

    /**
     * Opens the log of a workload's pod, as it is at that moment.
     *
     * @throws RefusedException if there is none
     */
    Log log(Name workload, LogPart part);

    /** A host program's archived {@code logs}, the newest first, and the {@code problems} with reading them, as a JSON tree. */
    default Map<String, Object> archivedLogs(Name workload, Optional<String> run, Optional<Instant> until) {
        return Map.of("logs", List.of(), "problems", List.of());
    }

    /**
     * Opens one of the {@link #archivedLogs}, or one of its pages.
     *
     * @throws RefusedException if the id is invalid
     */
    default Log archivedLog(Name workload, String server, String id, Optional<Integer> page) {
        throw new RefusedException("this controller archives no logs");
    }

    /** All {@link #archivedLogs} that were written to since some time. For a host program, {@code now} is the time before they were listed. */
    default Map<String, Object> archivedLogsSince(Name workload, Optional<String> run, Instant since) {
        return Map.of("logs", List.of(), "problems", List.of());
    }

    /**
     * Opens one of the {@link #archivedLogs} from some time on, with each line's time.
     *
     * @throws RefusedException if the id is invalid, or its server does not respond
     */
    default Log archivedLogSince(Name workload, String server, String id, Instant since) {
        throw new RefusedException("this controller archives no logs");
    }

    /**
     * Selects a log and its lines.
     *
     * @param pod by default the holder of the guard's lease, or else the newest pod
     * @param container by default the main container
     * @param previous whether to read the log of the previous container
     * @param tail the number of lines from the end
     * @param last the maximum age of a line, in seconds
     * @param since the earliest time of a line; ignored if {@code last} is set
     * @param timestamps whether each line begins with its time
     * @param until only lines before that time; for host programs
     * @param allAttempts whether a host program's earlier attempts count too
     */
    record LogPart(Optional<String> pod, Optional<String> container, boolean previous, Optional<Integer> tail,
            Optional<Integer> last, Optional<Instant> since, boolean timestamps, Optional<Instant> until,
            boolean allAttempts) {}

    /**
     * An open log.
     *
     * @param pod the pod that wrote it
     * @param pods the workload's number of pods
     * @param text the caller closes it
     * @param role {@code holder} or {@code standby} of a guarded pod, else empty
     */
    record Log(String pod, int pods, InputStream text, String role) {
        /** The log of a pod without a role. */
        public Log(String pod, int pods, InputStream text) {
            this(pod, pods, text, "");
        }
    }
}
