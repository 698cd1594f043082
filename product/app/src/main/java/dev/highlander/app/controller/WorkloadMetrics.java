package dev.highlander.app.controller;

import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.api.WorkloadListener;
import java.time.Duration;
import java.util.OptionalLong;

/** Records the workload controller's metrics, and forwards its notifications. */
final class WorkloadMetrics implements WorkloadListener {
    private final HighlanderMetrics metrics;
    private final Runnable changed;
    private final Runnable recorded;
    private final Superseded superseded;
    private final WorkloadListener warnings;

    /**
     * Creates the listener.
     *
     * @param changed called on every change that the console shows
     * @param recorded called when a run record has changed
     * @param superseded called when the cluster knows a newer owner
     */
    WorkloadMetrics(HighlanderMetrics metrics, WorkloadListener warnings, Runnable changed, Runnable recorded,
            Superseded superseded) {
        this.recorded = recorded;
        this.metrics = metrics;
        this.changed = changed;
        this.superseded = superseded;
        this.warnings = warnings;
    }

    @Override
    public boolean showWarning(WorkloadKey key, String reason, String message) {
        return warnings.showWarning(key, reason, message);
    }

    @Override
    public void changed() {
        changed.run();
    }

    @Override
    public void recorded() {
        recorded.run();
    }

    @Override
    public void wrote(WorkloadKey key, String operation) {
        metrics.operation(key.kind().type(), key.name(), operation);
    }

    @Override
    public void failed(WorkloadKey key, String type) {
        metrics.error(key.kind().type(), key.name(), key.namespace(), type);
        metrics.retried();
    }

    @Override
    public void broke(WorkloadKey key, String type) {
        metrics.error(key.kind().type(), key.name(), key.namespace(), type);
    }

    @Override
    public void superseded(long epoch, OptionalLong seen, String why) {
        superseded.by(seen, why);
    }

    @Override
    public void failedOver(WorkloadKey key, String cause, Duration gap) {
        metrics.guardFailedOver(key.kind().type(), key.name(), key.namespace(), cause);
    }

    @Override
    public void attemptEnded(WorkloadKey key, Attempt attempt) {
        metrics.attemptEnded(key.kind().type(), key.name(), key.namespace(), attempt.result().name(),
                attempt.cause().name());
    }

    @Override
    public void runEnded(WorkloadKey key, RunResult result, Duration duration) {
        metrics.runEnded(key.name(), key.namespace(), result.name(), duration);
    }

    @Override
    public void recovered(WorkloadKey key) {
        metrics.recovered();
    }

    @Override
    public void started(WorkloadKey key, Duration time) {
        metrics.started(key.kind().type(), key.name(), time);
    }

    @Override
    public void stopped(WorkloadKey key, Duration time) {
        metrics.stopped(key.kind().type(), key.name(), time);
    }

    /** Notified when the fence rejects this leader. */
    @FunctionalInterface
    interface Superseded {
        /**
         * Called on the workload controller's thread; must be quick.
         *
         * @param seen the fence's epoch, if it is known
         * @param why the API server's message
         */
        void by(OptionalLong seen, String why);
    }
}
