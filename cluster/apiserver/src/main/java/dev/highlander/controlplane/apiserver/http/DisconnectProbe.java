package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.QuietException;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Detects that an HTTP/1.1 client disconnects while its request is being handled.
 *
 * <p>Jetty reads a connection only between requests, so a waiting handler would notice only at its next write. Once the
 * request body has been consumed, this probe registers for read events. As in Go's server, EOF means a disconnect. Data
 * means a pipelined request, which ends the probing and is later handed back to Jetty.
 */
final class DisconnectProbe implements Callback {
    private static final int EARLY_BYTES = 1024;

    private final AbstractEndPoint endPoint;
    private final Departure departure;
    // Guarded by this: both fields, and reading from the end point.
    private ByteBuffer early = BufferUtil.EMPTY_BUFFER;
    private boolean stopped;

    DisconnectProbe(AbstractEndPoint endPoint, Departure departure) {
        this.endPoint = endPoint;
        this.departure = departure;
    }

    void start() {
        endPoint.tryFillInterested(this);
    }

    /**
     * Stops probing and returns any pipelined bytes to the connection. Must be called before the exchange completes.
     */
    void stop() {
        synchronized (this) {
            stopped = true;
        }
        // The probe is the only reader now, so this can cancel only its own read interest.
        endPoint.getFillInterest().onFail(new QuietException.Exception("probe stopped"));
        synchronized (this) {
            if (early.hasRemaining() && endPoint.getConnection() instanceof Connection.UpgradeTo connection) {
                connection.onUpgradeTo(early);
            }
        }
    }

    @Override
    public void succeeded() {
        synchronized (this) {
            if (stopped) {
                return;
            }
            if (read() >= 0) {
                return;
            }
        }
        departure.happen();
    }

    /** Reads once. A negative result means that the client has disconnected. */
    private int read() {
        if (early.capacity() == 0) {
            early = BufferUtil.allocate(EARLY_BYTES);
        }
        try {
            int count = endPoint.fill(early);
            if (count == 0) {
                // TLS records without content (session tickets, key updates) wake us up, too.
                endPoint.tryFillInterested(this);
            }
            return count;
        } catch (IOException e) {
            return -1;
        }
    }

    @Override
    public void failed(Throwable cause) {
        synchronized (this) {
            if (stopped) {
                return;
            }
        }
        departure.happen();
    }
}
