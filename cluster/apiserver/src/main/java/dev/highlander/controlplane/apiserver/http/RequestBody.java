package dev.highlander.controlplane.apiserver.http;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/** Reads a request body with size and time limits. Used by the request's thread. */
final class RequestBody {
    /** The initial buffer size. It is small, so that a large Content-Length alone does not allocate memory. */
    private static final int INITIAL_CAPACITY = 16 << 10;
    /** The maximum number of unread body bytes to discard, see {@link #drain}. */
    private static final int DRAINED_BYTES = 16 << 20;
    private static final Duration DRAIN_TIME = Duration.ofSeconds(2);

    private final Request request;
    private Content.@Nullable Chunk ahead;
    private Exchange.@Nullable BodyMeter meter;
    private boolean ended;
    private boolean refused;
    private boolean gaveUp;

    RequestBody(Request request) {
        this.request = request;
    }

    /**
     * Checks without blocking whether the body has been read to its end.
     *
     * @throws IOException if the client has disconnected
     */
    boolean ended() throws IOException {
        if (ahead == null) {
            // After EOF, this returns EOF again or a later failure.
            ahead = take();
        }
        return ended;
    }

    void meter(Exchange.BodyMeter other) {
        meter = other;
    }

    /** Reads the rest of the body, as {@link Exchange#body} says. */
    byte[] read(int limit, Duration time) throws IOException {
        long announced = request.getLength();
        if (announced > limit) {
            refused = true;
            throw new BodyTooLargeException(limit);
        }
        byte[] bytes = new byte[Math.clamp(announced, 0, Math.min(limit, INITIAL_CAPACITY))];
        int size = 0;
        long end = System.nanoTime() + time.toNanos();
        while (!ended || ahead != null) {
            Content.Chunk chunk = next(end, time);
            try {
                ByteBuffer part = chunk.getByteBuffer();
                int count = part.remaining();
                if (count > limit - size) {
                    refused = true;
                    throw new BodyTooLargeException(limit);
                }
                if (count > bytes.length - size) {
                    int room = room(size + count, bytes.length, announced, limit);
                    if (meter != null) {
                        meter.growing(room);
                    }
                    bytes = Arrays.copyOf(bytes, room);
                }
                part.get(bytes, size, count);
                size += count;
            } finally {
                chunk.release();
            }
        }
        if (meter != null) {
            meter.complete(size);
        }
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    private static int room(int needed, int present, long announced, int limit) {
        long doubled = Math.max(needed, 2L * present);
        return (int) Math.min(announced > 0 ? Math.max(needed, Math.min(announced, doubled)) : doubled, limit);
    }

    /**
     * Discards the unread body, within limits. Closing a connection or resetting a stream with unread bytes can make
     * the client lose the response.
     */
    void drain() throws IOException {
        boolean expected = refused || request.getLength() > 0 || !"GET".equals(request.getMethod());
        if (ended || gaveUp || !expected || request.getHeaders().contains("Expect", "100-continue")) {
            return;
        }
        long end = System.nanoTime() + DRAIN_TIME.toNanos();
        long drained = 0;
        try {
            while (!ended && drained < DRAINED_BYTES) {
                Content.Chunk chunk = next(end, DRAIN_TIME);
                drained += chunk.remaining();
                chunk.release();
            }
        } catch (TooSlowException e) {
            // The response has been sent, and the transport discards the rest.
        }
    }

    private Content.Chunk next(long end, Duration time) throws IOException {
        while (true) {
            Content.Chunk chunk = ahead == null ? take() : ahead;
            ahead = null;
            if (chunk != null) {
                return chunk;
            }
            long left = end - System.nanoTime();
            if (left <= 0) {
                throw new TooSlowException("sending the body took longer than " + time.toMillis() + " ms");
            }
            BlockingCallback more = new BlockingCallback();
            request.demand(more::succeeded);
            try {
                more.await("sending the body", Duration.ofNanos(left));
            } catch (TooSlowException e) {
                // The next iteration throws, with the full timeout in its message.
                gaveUp = true;
            }
        }
    }

    private Content.@Nullable Chunk take() throws IOException {
        Content.Chunk chunk = request.read();
        if (chunk == null) {
            return null;
        }
        if (Content.Chunk.isFailure(chunk)) {
            EOFException gone = new EOFException("the client has gone: " + chunk.getFailure().getMessage());
            gone.initCause(chunk.getFailure());
            throw gone;
        }
        ended |= chunk.isLast();
        return chunk;
    }
}
