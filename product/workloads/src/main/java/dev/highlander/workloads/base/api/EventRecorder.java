package dev.highlander.workloads.base.api;

import dev.highlander.reconcile.Events;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.reasons.Cause;
import dev.highlander.workloads.base.reasons.Reason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what happened to a workload, and records it as an event on its custom resource, or else on one of its objects. */
public record EventRecorder(Events events, WorkloadListener listener) {
    private static final Logger log = LoggerFactory.getLogger(EventRecorder.class);

    public void normal(EventSubject subject, long epoch, Reason reason, String message) {
        log.info("workload changed workload=\"{}\" reason={} message=\"{}\" epoch={}", subject.key(), reason, message,
                epoch);
        subject.owner().or(subject::main).ifPresent(object -> events.normal(object, reason.name(), message));
    }

    public void warning(EventSubject subject, Cause reason, String message) {
        if (!listener.showWarning(subject.key(), reason.name(), message)) {
            log.warn("workload needs attention workload=\"{}\" reason={} message=\"{}\"", subject.key(), reason.name(),
                    message);
        }
        subject.owner().or(subject::main).ifPresent(object -> events.warning(object, reason.name(), message));
    }
}
