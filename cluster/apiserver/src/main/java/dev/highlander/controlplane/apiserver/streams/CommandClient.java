package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;

/** A client that speaks to a process, whichever protocol it does it by. */
interface CommandClient extends AutoCloseable {
    /** Hands on what the client sends until it has gone; waits for the listener. */
    void listen(Listener listener) throws IOException, InterruptedException;

    /** Takes what the process writes. */
    OutputStream output();

    /** Takes what the process writes to its standard error. */
    OutputStream error();

    /** Shows a client that hears nothing for long that this side lives. */
    void showLife() throws IOException;

    /**
     * Tells how it ended; the last word.
     *
     * @param status a {@code Status}
     */
    void tell(ObjectNode status) throws IOException;

    /** Ends the connection, with a moment for the client to take what is under way. Idempotent. */
    @Override
    void close();

    /** Whom to tell what the client sends. */
    interface Listener {
        /** Something for the process to read. */
        void input(byte[] bytes, int from, int length) throws IOException;

        /** The client sends nothing more for the process to read. */
        void inputEnds() throws IOException;

        /** The client's terminal has that size now. */
        void resize(int columns, int rows) throws IOException;
    }
}
