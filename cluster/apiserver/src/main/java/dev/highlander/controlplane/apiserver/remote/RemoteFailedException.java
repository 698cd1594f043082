package dev.highlander.controlplane.apiserver.remote;

/**
 * A call to a webhook or an aggregated API server failed, or its response was invalid. The message has Kubernetes'
 * wording.
 */
public final class RemoteFailedException extends Exception {
    private static final long serialVersionUID = 1;

    public RemoteFailedException(String message) {
        super(message);
    }
}
