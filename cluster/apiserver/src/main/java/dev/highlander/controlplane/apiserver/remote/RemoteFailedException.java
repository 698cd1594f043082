package dev.highlander.controlplane.apiserver.remote;

/** A server could not be asked, or what it answered makes no sense; the message is what Kubernetes would say. */
public final class RemoteFailedException extends Exception {
    private static final long serialVersionUID = 1;

    /** With what to tell. */
    public RemoteFailedException(String message) {
        super(message);
    }
}
