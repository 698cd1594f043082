package dev.highlander.reconcile.connection;

import io.fabric8.kubernetes.client.KubernetesClientException;

/**
 * Thrown if a kubeconfig is invalid or its credentials cannot be obtained. Neither the message nor a cause quotes a
 * credential.
 */
public final class KubeconfigException extends KubernetesClientException {
    private static final long serialVersionUID = 1L;

    KubeconfigException(String message) {
        super(message);
    }
}
