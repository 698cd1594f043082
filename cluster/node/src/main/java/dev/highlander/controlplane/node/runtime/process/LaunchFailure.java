package dev.highlander.controlplane.node.runtime.process;

/** A program cannot start because of its account, its file of variables or its limits. The attempt ends with this message. */
final class LaunchFailure extends Exception {
    private static final long serialVersionUID = 1L;

    LaunchFailure(String message) {
        super(message);
    }
}
