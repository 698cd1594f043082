package dev.highlander.ownership.raft.state;

/**
 * Thrown when a command or snapshot has a format version that this release does not support. The data is not corrupt.
 * The node must stop, so that its state does not diverge, and be upgraded.
 */
public final class NewerVersionException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param what the kind of data being read
     * @param found its version
     * @param reads the highest version that this node supports
     */
    public NewerVersionException(String what, int found, int reads) {
        super(what + ": version " + found + ", expected " + (reads == CommandCodec.OLDEST ? "" : "1 to ") + reads
                + ": a newer node wrote it; start this node with a release that reads version " + found);
    }
}
