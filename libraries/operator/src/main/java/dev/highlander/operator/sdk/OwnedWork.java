package dev.highlander.operator.sdk;

import dev.highlander.operator.ShardAssignment;
import dev.highlander.sharding.worker.Permit;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.RetryInfo;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Lets a controller reconcile what this replica owns, and nothing else.
 *
 * <p>The SDK tells its metrics when the work on a resource begins and when it has ended, with all that follows from it written: status, finalizers, the
 * resource itself. That is exactly as long as the resource must not change hands, and longer than a reconciler's own method. The metrics also run the
 * reconciliation, workflows included, and so can leave it out.
 */
final class OwnedWork implements Metrics {
    private static final String RECONCILE = "reconcile";
    private static final Duration UNTIL_PROVEN = Duration.ofSeconds(1);
    private static final ThreadLocal<Work> CURRENT = new ThreadLocal<>();

    private final ShardAssignment assignment;
    private final Metrics others;

    /** What a thread does: with leave, or without it. */
    private static final class Work {
        final HasMetadata resource;
        final Optional<Permit> permit;
        boolean failed;

        Work(HasMetadata resource, Optional<Permit> permit) {
            this.resource = resource;
            this.permit = permit;
        }
    }

    /** In front of the operator's own metrics. */
    OwnedWork(ShardAssignment assignment, Metrics others) {
        this.assignment = assignment;
        this.others = others;
    }

    @Override
    public void reconciliationExecutionStarted(HasMetadata resource, Map<String, Object> metadata) {
        CURRENT.set(new Work(resource, assignment.tryAcquire(resource)));
        others.reconciliationExecutionStarted(resource, metadata);
    }

    @Override
    public <T> T timeControllerExecution(ControllerExecution<T> execution) throws Exception {
        Work work = CURRENT.get();
        if (work == null || work.permit.isPresent()) {
            return others.timeControllerExecution(execution);
        }
        // The SDK asks for an UpdateControl or a DeleteControl, as the execution's name says.
        @SuppressWarnings("unchecked")
        T nothing = (T) leftOut(execution.name(), assignment.isMine(work.resource));
        return nothing;
    }

    /**
     * Nothing is to be done.
     *
     * @param unproven whether the resource is this replica's still, which only cannot renew its lease: then it looks again
     */
    private static Object leftOut(String name, boolean unproven) {
        if (name.equals(RECONCILE)) {
            UpdateControl<?> nothing = UpdateControl.noUpdate();
            return unproven ? nothing.rescheduleAfter(UNTIL_PROVEN) : nothing;
        }
        DeleteControl nothing = DeleteControl.noFinalizerRemoval();
        return unproven ? nothing.rescheduleAfter(UNTIL_PROVEN) : nothing;
    }

    @Override
    public void reconciliationExecutionFinished(HasMetadata resource, Map<String, Object> metadata) {
        try {
            others.reconciliationExecutionFinished(resource, metadata);
        } finally {
            Work work = CURRENT.get();
            CURRENT.remove();
            if (work != null) {
                work.permit.ifPresent(permit -> assignment.release(permit, !work.failed));
            }
        }
    }

    @Override
    public void failedReconciliation(HasMetadata resource, Exception exception, Map<String, Object> metadata) {
        Work work = CURRENT.get();
        if (work != null) {
            work.failed = true;
        }
        others.failedReconciliation(resource, exception, metadata);
    }

    // The rest is for the operator's own metrics alone.

    @Override
    public void controllerRegistered(Controller<? extends HasMetadata> controller) {
        others.controllerRegistered(controller);
    }

    @Override
    public void receivedEvent(Event event, Map<String, Object> metadata) {
        others.receivedEvent(event, metadata);
    }

    @Override
    public void reconcileCustomResource(HasMetadata resource, RetryInfo retry, Map<String, Object> metadata) {
        others.reconcileCustomResource(resource, retry, metadata);
    }

    @Override
    public void cleanupDoneFor(ResourceID resource, Map<String, Object> metadata) {
        others.cleanupDoneFor(resource, metadata);
    }

    @Override
    public void finishedReconciliation(HasMetadata resource, Map<String, Object> metadata) {
        others.finishedReconciliation(resource, metadata);
    }

    @Override
    public <T extends Map<?, ?>> T monitorSizeOf(T map, String name) {
        return others.monitorSizeOf(map, name);
    }
}
