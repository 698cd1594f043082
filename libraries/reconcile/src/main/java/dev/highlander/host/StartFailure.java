package dev.highlander.host;

/** How a node of the embedded cluster reports a start that has failed, whatever the exit code of its program. */
public final class StartFailure {
    /** How the message begins of an exit that a failed postStart hook has caused. A container's gate writes it too; see run.c. */
    public static final String HOOK = "PostStartHook failed";
    /** The reason of a pod that its node has failed, because a start has met an unexpected error. */
    public static final String UNEXPECTED = "UnexpectedStartError";

    private StartFailure() {}

    /** Describes an error for which the node has no message of its own. */
    public static String describe(RuntimeException error) {
        return "its start has met an unexpected error: " + error + "; the log of its node has the details";
    }
}
