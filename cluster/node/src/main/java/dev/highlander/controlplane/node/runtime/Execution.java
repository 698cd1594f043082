package dev.highlander.controlplane.node.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * A process of a container whose streams are at hand: a command that runs beside the main process, which ends when this is closed, or the
 * main process itself, which does not. The streams may be pipes, which hold up a thread of the machine: read and write them on
 * platform threads.
 */
public interface Execution extends AutoCloseable {
    /** What the process reads; close it to say that there is no more. */
    OutputStream input();

    /** What the process writes to its standard output, or to its terminal. */
    InputStream output();

    /** What the process writes to its standard error; nothing when it has a terminal. */
    InputStream error();

    /**
     * Waits for the end.
     *
     * @param timeout how long at most
     * @return the exit code, 128 + n after signal n, 127 when there is no such program and 126 when it can't be run; 0 at the end of a
     *         main process, or when its visitor has said all; empty when it still runs
     * @throws InterruptedException when the waiting thread is interrupted
     */
    OptionalInt await(Duration timeout) throws InterruptedException;

    /** Tells the terminal its size in characters; does nothing without one. */
    void resize(int columns, int rows) throws IOException, InterruptedException;

    /** Ends a command and everything it started, at once; lets go of a main process. Idempotent, from any thread. */
    @Override
    void close();
}
