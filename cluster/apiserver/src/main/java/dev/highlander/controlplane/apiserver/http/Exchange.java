package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request and its response, independent of the transport. The handler calls exactly one of {@link #respond},
 * {@link #stream}, {@link #live}, {@link #upgrade} and {@link #change}.
 */
public interface Exchange {
    /** The HTTP method, in uppercase. */
    String method();

    /** The path as sent, still percent-encoded, without the query. */
    String rawPath();

    /** The query as sent, without the question mark; empty if there is none. */
    String rawQuery();

    /** The first value of a header, or null. The name is case-insensitive. */
    @Nullable
    String header(String name);

    /** All values of a header, in order. The name is case-insensitive. */
    List<String> headers(String name);

    /** All header names, in lower case. */
    List<String> headerNames();

    /** Whether any header name starts with the prefix, ignoring case. */
    default boolean hasHeaders(String beginning) {
        return headerNames().stream().anyMatch(name -> name.regionMatches(true, 0, beginning, 0, beginning.length()));
    }

    /**
     * Reads the whole body.
     *
     * @param limit the maximum size in bytes
     * @throws BodyTooLargeException if the body is larger
     * @throws IOException if the client disconnected or was too slow
     */
    byte[] body(int limit) throws IOException;

    /** Reports the body's memory use to a meter. Has no effect on in-process requests. */
    default void meterBody(BodyMeter meter) {}

    /**
     * Accounts for a request body's memory. It runs on the reading thread and may block, and its exceptions propagate
     * from {@link #body}.
     */
    interface BodyMeter {
        /** Called before the buffer grows to this total size. */
        void growing(int bytes);

        /** Called when the whole body has been read. */
        void complete(int bytes);
    }

    /** The client's identity at the transport level. */
    Peer peer();

    /** Why the client's certificate was rejected, or null if it is valid or there is none. */
    default @Nullable String certificateProblem() {
        return null;
    }

    /**
     * Sends a complete response.
     *
     * @param status the HTTP status
     * @param headers the headers, except for {@code Content-Length} and {@code Date}
     * @param body the body, which must not be modified afterwards
     */
    void respond(int status, Map<String, String> headers, byte[] body) throws IOException;

    /** Starts a response of unknown length, and sends its headers. */
    Stream stream(int status, Map<String, String> headers) throws IOException;

    /**
     * Like {@link #stream}, but each flush reaches the client without waiting for the next, as watches and followed
     * logs require.
     */
    default Stream live(int status, Map<String, String> headers) throws IOException {
        return stream(status, headers);
    }

    /** Whether the client asks for a WebSocket. */
    boolean wantsWebSocket();

    /**
     * Accepts the WebSocket.
     *
     * @param protocol the subprotocol to agree on, or null for none
     */
    WebSocket upgrade(@Nullable String protocol) throws IOException;

    /** Whether the client requests an HTTP upgrade to the protocol. Always false for in-process requests. */
    default boolean wants(String protocol) {
        return false;
    }

    /**
     * Upgrades the connection to another protocol.
     *
     * @param protocol the protocol that the client {@link #wants}
     * @param headers additional headers of the 101 response
     * @return the raw connection
     */
    default Duplex change(String protocol, Map<String, String> headers) throws IOException {
        throw new IOException("an in-process request cannot be upgraded to " + protocol);
    }

    /**
     * Runs the action once when the client disconnects or the server shuts down, or immediately if that has happened.
     */
    void onClose(Runnable action);

    /**
     * The client's identity at the transport level.
     *
     * @param address its address and port, or a placeholder for an in-process caller
     * @param certificate its verified certificate, or null
     * @param user the identity of an in-process caller, else null
     */
    record Peer(String address, @Nullable X509Certificate certificate, @Nullable TrustedUser user) {}

    /**
     * The identity of an in-process caller, which needs no authentication.
     *
     * @param name the user
     * @param groups the user's groups
     */
    record TrustedUser(String name, List<String> groups) {
        public TrustedUser {
            groups = List.copyOf(groups);
        }
    }

    /** A streamed response body, for one writer at a time. */
    interface Stream extends AutoCloseable {
        /**
         * Appends bytes, which must not be modified afterwards and may be buffered until {@link #flush}. Blocks while
         * the client is slow.
         */
        void write(byte[] bytes) throws IOException;

        /**
         * Flushes, and then sends the start of an array. Blocks until the caller may reuse the array.
         *
         * @param length the number of bytes to send
         */
        default void send(byte[] bytes, int length) throws IOException {
            write(Arrays.copyOf(bytes, length));
            flush();
        }

        /** Sends any buffered bytes. */
        void flush() throws IOException;

        /** Completes the response. Idempotent. */
        @Override
        void close() throws IOException;
    }

    /** A WebSocket; one thread may send while another receives. */
    interface WebSocket extends AutoCloseable {
        /** Sends a text message. Blocks while the client is slow. */
        void sendText(byte[] utf8) throws IOException;

        /** Sends a binary message. Blocks while the client is slow. */
        void sendBinary(byte[] message) throws IOException;

        /**
         * Waits for the client's next message.
         *
         * @return the message, or null once the client has closed
         */
        byte @Nullable [] receive() throws IOException, InterruptedException;

        /** Sends a keep-alive, for use while there is no output and the client's pings are not being read. */
        default void showLife() throws IOException {}

        /** Closes with a code, for example 1000, and a reason. Idempotent. */
        void close(int code, String reason);

        @Override
        default void close() {
            close(1000, "");
        }
    }
}
