package dev.highlander.workloads.internal.apply;

import dev.highlander.reconcile.Events;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what happened to a workload, and records it as an event on its custom resource, or else on one of its objects. */
public record EventRecorder(Events events) {
    private static final Logger log = LoggerFactory.getLogger(EventRecorder.class);

    public void normal(Snapshot snapshot, HasMetadata object, String reason, String message) {
        log.info("workload changed workload=\"{}\" reason={} message=\"{}\" epoch={}", snapshot.key(), reason, message,
                snapshot.scope().epoch().orElse(0));
        events.normal(snapshot.owner().map(HasMetadata.class::cast).orElse(object), reason, message);
    }

    public void warning(Snapshot snapshot, String reason, String message) {
        log.warn("workload needs attention workload=\"{}\" reason={} message=\"{}\"", snapshot.key(), reason, message);
        snapshot.owner().map(HasMetadata.class::cast).or(snapshot::main)
                .ifPresent(object -> events.warning(object, reason, message));
    }
}
