package dev.highlander.controlplane.controllers.loop;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.internal.Rejections;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;

/** Interprets and reports writes that the API server rejected. */
public final class Refusals {
    private Refusals() {}

    /** Whether the namespace is terminating, which needs neither a report nor a retry. */
    public static boolean isLeaving(KubernetesClientException refusal) {
        return Rejections.isNamespaceTerminating(refusal);
    }

    /** Returns the server's message, or else the exception's. */
    public static String words(KubernetesClientException refusal) {
        String said = refusal.getStatus() == null ? null : refusal.getStatus().getMessage();
        return requireNonNullElse(said, requireNonNullElse(refusal.getMessage(), refusal.toString()));
    }

    /** Records a warning event, unless the error is a conflict, which is simply retried. */
    public static void tell(Events events, HasMetadata object, String reason, String what,
            KubernetesClientException refusal) {
        if (refusal.getCode() != 409) {
            events.warning(object, reason, what + ": " + words(refusal));
        }
    }
}
