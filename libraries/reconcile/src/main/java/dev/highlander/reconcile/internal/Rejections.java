package dev.highlander.reconcile.internal;

import io.fabric8.kubernetes.client.KubernetesClientException;

/** Recognizes errors from the API server that all controllers handle in the same way. */
public final class Rejections {
    private Rejections() {}

    /** Whether a create was rejected because its namespace is being deleted. That is expected, and no reason for a warning. */
    public static boolean isNamespaceTerminating(RuntimeException error) {
        return error instanceof KubernetesClientException e && e.getStatus() != null
                && e.getStatus().getDetails() != null && e.getStatus().getDetails().getCauses().stream()
                        .anyMatch(cause -> "NamespaceTerminating".equals(cause.getReason()));
    }
}
