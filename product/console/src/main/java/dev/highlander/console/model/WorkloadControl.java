package dev.highlander.console.model;

import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the console may be asked to do about workloads. May wait for the cluster: it is called on threads of its own. */
public interface WorkloadControl {
    /** What can be asked of a workload. */
    enum Order {
        /** To stop for now. */
        SUSPEND,
        /** To go on after that. */
        RESUME,
        /** To begin anew. */
        RESTART,
        /** To begin a run now. */
        RUN
    }

    /** A workload's name in full. */
    record Name(WorkloadStatusView.Kind kind, String namespace, String name) {
        @Override
        public String toString() {
            return kind.type() + " " + namespace + "/" + name;
        }
    }

    /**
     * Carries an order out.
     *
     * @return what comes of it, in a sentence
     * @throws RefusedException if it makes no sense as things are, or the cluster refuses it; nothing has changed then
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
     * @return what comes of it, in a sentence
     * @throws RefusedException as {@link #carryOut}
     */
    default String stop(Name workload, Optional<String> run) {
        throw new RefusedException("this controller cannot stop runs");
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
     * @return what comes of it, in a sentence
     * @throws RefusedException as {@link #carryOut}
     */
    default String switchover(Name workload, Optional<String> successor) {
        throw new RefusedException(workload + " has no guard");
    }

    /**
     * Queues a run for each scheduled time of a cron job from {@code from} to {@code to}, both included.
     *
     * @param force whether times that have succeeded run again
     * @return what comes of it, in a sentence
     * @throws RefusedException as {@link #carryOut}
     */
    default String backfill(Name workload, Instant from, Instant to, boolean force) {
        throw new RefusedException(workload + " cannot be backfilled by this controller");
    }

    /**
     * Drops the past times that a cron job has yet to run. If none waits or runs, it dismisses those that failed.
     *
     * @return what comes of it, in a sentence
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
     * @return what comes of it, in a sentence
     * @throws RefusedException as {@link #carryOut}
     */
    default String pause(Optional<Name> workload, String reason) {
        throw new RefusedException("this controller cannot pause");
    }

    /**
     * Ends a pause.
     *
     * @param workload empty for the whole tenant; it need not exist any more
     * @return what comes of it, in a sentence
     * @throws RefusedException if a pause may remain; the message says where
     */
    default String unpause(Optional<Name> workload) {
        throw new RefusedException("this controller cannot pause");
    }

    /** What the loss of a guarded workload's node would take, as a JSON tree; empty without a guarded pod. */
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

    /**
     * Which part of a log is wanted.
     *
     * @param pod of which pod; if left out the holder of the guard's lease, or else the newest
     * @param container of which container; the workload's own if left out
     * @param previous whether that of the container before this one
     * @param tail only so many lines from the end
     * @param last only lines of the last so many seconds
     * @param since only lines from that second on; of no account beside {@code last}
     * @param timestamps whether each line begins with its time
     */
    record LogPart(Optional<String> pod, Optional<String> container, boolean previous, Optional<Integer> tail,
            Optional<Integer> last, Optional<Instant> since, boolean timestamps) {}

    /**
     * A log.
     *
     * @param pod the pod that wrote it
     * @param pods how many the workload has
     * @param text to be closed by whoever reads it
     * @param role {@code holder} or {@code standby} of a guarded pod, else empty
     */
    record Log(String pod, int pods, InputStream text, String role) {
        /** Of a pod without a role. */
        public Log(String pod, int pods, InputStream text) {
            this(pod, pods, text, "");
        }
    }
}
