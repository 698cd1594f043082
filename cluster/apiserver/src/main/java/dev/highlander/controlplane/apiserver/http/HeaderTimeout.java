package dev.highlander.controlplane.apiserver.http;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.AbstractConnector;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.NegotiatingServerConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections that exceed the timeout for the TLS handshake or the request headers (Slowloris protection). Every
 * byte resets Jetty's idle timeout, so a trickling client could otherwise hold a connection forever.
 */
final class HeaderTimeout implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(HeaderTimeout.class);

    private final AbstractConnector connector;
    private final Duration limit;
    // When each request's incomplete headers were first seen, in nanoseconds. Used only by the timer thread.
    private Map<Headers, Long> began = new HashMap<>();

    /** The headers of one request. Their offset tells them from those of the connection's next request. */
    private record Headers(EndPoint end, long offset) {}

    HeaderTimeout(AbstractConnector connector, Duration limit) {
        this.connector = connector;
        this.limit = limit;
    }

    /** Schedules the next sweep after a quarter of the timeout. */
    void schedule() {
        connector.getScheduler().schedule(this, Math.max(1, limit.toMillis() / 4), TimeUnit.MILLISECONDS);
    }

    @Override
    public void run() {
        if (!connector.isRunning()) {
            return;
        }
        try {
            sweep(System.nanoTime());
        } catch (RuntimeException e) {
            LOG.warn("event=slow-head-sweep-failed", e);
        } finally {
            schedule();
        }
    }

    /** Closes the connections whose timeout has passed at this time, in nanoseconds. */
    void sweep(long now) {
        Map<Headers, Long> next = new HashMap<>();
        for (EndPoint end : connector.getConnectedEndPoints()) {
            OptionalLong offset = incompleteHeadersOffset(end);
            if (offset.isPresent()) {
                Headers headers = new Headers(end, offset.getAsLong());
                long since = began.getOrDefault(headers, now);
                if (now - since >= limit.toNanos()) {
                    LOG.info("event=slow-client-closed peer={} limitMs={}", end.getRemoteSocketAddress(),
                            limit.toMillis());
                    end.close(new TimeoutException("no request within " + limit));
                } else {
                    next.put(headers, since);
                }
            }
        }
        began = next;
    }

    private static OptionalLong incompleteHeadersOffset(EndPoint end) {
        Connection connection = end.getConnection();
        if (connection instanceof SslConnection secure) {
            connection = secure.getSslEndPoint().getConnection();
        }
        if (connection instanceof NegotiatingServerConnection) {
            return OptionalLong.of(0);
        }
        if (connection instanceof ConnectionMetaData http && http.getHttpVersion() != HttpVersion.HTTP_2) {
            // The attribute is missing until the connection's first request.
            return http.getAttribute(ConnectionState.KEY) instanceof ConnectionState state
                    ? state.incompleteHeadersOffset(connection.getBytesIn())
                    : OptionalLong.of(0);
        }
        return OptionalLong.empty();
    }
}
