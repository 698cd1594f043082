package dev.highlander.controlplane.apiserver.http;

import java.time.Duration;

/**
 * The HTTP server's size limits and timeouts. All must be positive.
 *
 * @param headBytes the maximum size of the request line and headers
 * @param messageBytes the maximum size of an incoming WebSocket message
 * @param connections the maximum number of open connections; more wait to be accepted
 * @param streamsPerConnection the maximum number of concurrent HTTP/2 streams per connection
 * @param headTime the timeout from the first byte of a request or connection to the end of the headers
 * @param bodyTime the timeout for reading a whole request body
 * @param writeTime the timeout for one write, after which the client is disconnected
 * @param idleTime the timeout for a connection with no request in progress
 * @param closeTime how long {@link HttpServer#close} waits for requests in progress
 */
public record HttpLimits(int headBytes, int messageBytes, int connections, int streamsPerConnection, Duration headTime,
        Duration bodyTime, Duration writeTime, Duration idleTime, Duration closeTime) {

    public HttpLimits {
        positive("headBytes", headBytes);
        positive("messageBytes", messageBytes);
        positive("connections", connections);
        positive("streamsPerConnection", streamsPerConnection);
        positive("headTime", headTime.toMillis());
        positive("bodyTime", bodyTime.toMillis());
        positive("writeTime", writeTime.toMillis());
        positive("idleTime", idleTime.toMillis());
        positive("closeTime", closeTime.toMillis());
    }

    /** Limits that fit an API server on a small machine. */
    public static HttpLimits defaults() {
        return new HttpLimits(64 << 10, 4 << 20, 20_000, 1_000, Duration.ofSeconds(10), Duration.ofSeconds(30),
                Duration.ofSeconds(30), Duration.ofMinutes(2), Duration.ofSeconds(5));
    }

    /** Returns a copy with another {@link #headBytes}. */
    public HttpLimits withHeadBytes(int bytes) {
        return new HttpLimits(bytes, messageBytes, connections, streamsPerConnection, headTime, bodyTime, writeTime,
                idleTime, closeTime);
    }

    /** Returns a copy with another {@link #messageBytes}. */
    public HttpLimits withMessageBytes(int bytes) {
        return new HttpLimits(headBytes, bytes, connections, streamsPerConnection, headTime, bodyTime, writeTime,
                idleTime, closeTime);
    }

    /** Returns a copy with another {@link #headTime}. */
    public HttpLimits withHeadTime(Duration time) {
        return new HttpLimits(headBytes, messageBytes, connections, streamsPerConnection, time, bodyTime, writeTime,
                idleTime, closeTime);
    }

    /** Returns a copy with another {@link #bodyTime}. */
    public HttpLimits withBodyTime(Duration time) {
        return new HttpLimits(headBytes, messageBytes, connections, streamsPerConnection, headTime, time, writeTime,
                idleTime, closeTime);
    }

    /** Returns a copy with another {@link #writeTime}. */
    public HttpLimits withWriteTime(Duration time) {
        return new HttpLimits(headBytes, messageBytes, connections, streamsPerConnection, headTime, bodyTime, time,
                idleTime, closeTime);
    }

    /** Returns a copy with another {@link #idleTime}. */
    public HttpLimits withIdleTime(Duration time) {
        return new HttpLimits(headBytes, messageBytes, connections, streamsPerConnection, headTime, bodyTime,
                writeTime, time, closeTime);
    }

    /** Returns a copy with another {@link #closeTime}. */
    public HttpLimits withCloseTime(Duration time) {
        return new HttpLimits(headBytes, messageBytes, connections, streamsPerConnection, headTime, bodyTime,
                writeTime, idleTime, time);
    }

    private static void positive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be greater than zero, not " + value);
        }
    }
}
