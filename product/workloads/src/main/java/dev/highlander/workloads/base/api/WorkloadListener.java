package dev.highlander.workloads.base.api;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Notified of a {@code WorkloadController}'s actions, for the console and metrics. It runs on the controller's threads, and must
 * neither block nor throw.
 */
public interface WorkloadListener {
    /** What {@code WorkloadQueries.reports} says may have changed. Called often. */
    default void changed() {}

    /** A write for a workload has happened: {@code create}, {@code update}, {@code adopt} or {@code stop}. */
    default void wrote(WorkloadKey key, String operation) {}

    /** A turn for a workload failed and is tried again; {@code type} is a word such as {@code api-503} or the exception's name. */
    default void failed(WorkloadKey key, String type) {}

    /**
     * A workload itself has failed, however well the controller does: {@code process-failed} for each attempt that
     * failed, {@code restart-limit} when a process is given up, {@code run-failed} and {@code missed-schedule} for a cron job, {@code readiness-timeout} when it is not ready in time, {@code refused} when it cannot be run as it is written, or not here.
     */
    default void broke(WorkloadKey key, String type) {}

    /**
     * The API server refused this controller's epoch because the tenant's fence stands higher: there is a newer owner, whatever the elector
     * still believes. Told once; the controller acts no more in this term.
     *
     * @param epoch this controller's
     * @param seen the fence's, if the API server told it
     * @param why the API server's words
     */
    default void superseded(long epoch, OptionalLong seen, String why) {}

    /**
     * A new leader has reconciled every workload once.
     *
     * @param workloads how many there are
     * @param troubled how many of them were not as they are to be
     * @param time since it began to act
     */
    default void verified(int workloads, int troubled, Duration time) {}

    /** What {@code ClusterMoves.runRecords} returns may have changed. */
    default void recorded() {}

    /**
    * The lease of a guarded workload has a new holder.
    *
    * @param cause {@code released}, {@code switchover}, {@code drill}, {@code expired}, {@code vanished}, {@code renewal-failed} or {@code crashed}
    * @param gap since the old holder's release or last renewal
    */
    default void failedOver(WorkloadKey key, String cause, Duration gap) {}

    /** Offers a warning about a workload. Returns whether this listener has shown it to the user, so that it need not be logged. */
    default boolean showWarning(WorkloadKey key, String reason, String message) {
        return false;
    }

    /** An attempt of any kind of workload has ended, also one that is restarted in its pod. */
    default void attemptEnded(WorkloadKey key, Attempt attempt) {}

    /** A run of a cron job has ended; the duration includes its retries. */
    default void runEnded(WorkloadKey key, RunResult result, Duration duration) {}

    /** A turn succeeded after one or more that failed. */
    default void recovered(WorkloadKey key) {}

    /** A workload has become active, so long after its pod was made by this controller. */
    default void started(WorkloadKey key, Duration time) {}

    /** A workload's pod is gone, so long after this controller told it to end. */
    default void stopped(WorkloadKey key, Duration time) {}
}
