package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;

/** The connection to an exec or attach client, over WebSocket or SPDY. */
interface CommandClient extends AutoCloseable {
    /** Passes the client's input to the listener until the client disconnects. Blocks while the listener does. */
    void listen(Listener listener) throws IOException, InterruptedException;

    /** The destination for the process's stdout. */
    OutputStream output();

    /** The destination for the process's stderr. */
    OutputStream error();

    /** Sends a keep-alive. */
    void showLife() throws IOException;

    /**
     * Sends the result as the final message.
     *
     * @param status a {@code Status}
     */
    void sendStatus(ObjectNode status) throws IOException;

    /** Closes the connection, with a short grace period for data in flight. Idempotent. */
    @Override
    void close();

    /** Receives the client's input. */
    interface Listener {
        /** Called with data for the process's stdin. */
        void input(byte[] bytes, int from, int length) throws IOException;

        /** Called when the client closes stdin. */
        void inputEnds() throws IOException;

        /** Called when the client's terminal is resized. */
        void resize(int columns, int rows) throws IOException;
    }
}
