package dev.highlander.controlplane.node.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * An exec or attach session. Closing it kills an exec command, but only detaches from a main process. The streams may
 * be pipes, which block an OS thread, so use them on platform threads.
 */
public interface Execution extends AutoCloseable {
    /** The process's stdin. Close it to send EOF. */
    OutputStream input();

    /** The process's stdout, or its terminal's output. */
    InputStream output();

    /** The process's stderr; empty if it has a terminal. */
    InputStream error();

    /**
     * Waits for the session to end.
     *
     * @return empty on timeout. For exec, the exit code: 128 + n after signal n, 127 if the program is missing, 126 if
     *     it cannot be run. For attach, 0 once the process exits or the client detaches
     */
    OptionalInt await(Duration timeout) throws InterruptedException;

    /** Sets the terminal's size in characters. Does nothing without a terminal. */
    void resize(int columns, int rows) throws IOException, InterruptedException;

    /** Kills an exec command and its descendants, or detaches from a main process. Idempotent and thread-safe. */
    @Override
    void close();
}
