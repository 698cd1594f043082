package dev.highlander.controlplane.node.runtime.process;

/** A program cannot start because of its account or its file of variables. The attempt ends with this message. */
final class LaunchFailure extends Exception {
    private static final long serialVersionUID = 1L;

    LaunchFailure(String message) {
        super(message);
    }
}
