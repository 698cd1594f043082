package dev.highlander.controlplane.node.logs;

import java.nio.file.Path;
import java.time.Duration;

/** The log of one attempt, which may still grow. */
public interface LogSource {
    /** The directory of its files; see {@link LogWriter}. */
    Path directory();

    /** Whether the files hold the final output. */
    boolean complete();

    /**
     * Waits until the log changes or the timeout expires.
     *
     * @param seen the result of an earlier call, or -1
     * @return a counter that increases with each change; equal to {@code seen} if there was none
     */
    long await(long seen, Duration timeout) throws InterruptedException;

    /** Whether it is a host program's log in the node's archive, and has had output. A reader then marks the files that are missing. */
    default boolean hasArchivedOutput() {
        return false;
    }

    /** Partial entries with the text after the last line break, which the files do not have yet. */
    default byte[] unfinishedLine() {
        return new byte[0];
    }
}
