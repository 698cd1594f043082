package dev.highlander.guard.internal.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import javax.net.ssl.SSLSocketFactory;

/** The connections to one server. They are used in turn, so each new watch keeps a spare one from going idle for long. Thread-safe. */
final class ConnectionPool {
    private static final int MOST_IDLE = 2;

    private final String host;
    private final int port;
    private final Path authorities;
    private final SharedConnections shared;
    // Guarded by this: all below.
    private final Deque<HttpConnection> idle = new ArrayDeque<>();
    private final Set<HttpConnection> busy = new HashSet<>();
    private SSLSocketFactory tls;
    private boolean closed;
    /** False once an idle connection has failed, as the spare ones are older still. */
    private boolean usesSpares = true;

    ConnectionPool(String host, int port, Path authorities, SharedConnections shared) throws IOException {
        this.host = host;
        this.port = port;
        this.authorities = authorities;
        this.shared = shared;
        this.tls = shared.trusting(Files.readString(authorities), authorities);
    }

    /** An idle connection, or else one that is yet to connect. Give it back by {@link #release}. */
    synchronized HttpConnection take() throws IOException {
        if (closed) {
            throw new IOException("the client is closed");
        }
        HttpConnection connection = idle.isEmpty() ? spareOrNew() : idle.remove();
        busy.add(connection);
        return connection;
    }

    /** Keeps a connection for later, or closes it. */
    synchronized void release(HttpConnection connection) {
        if (busy.remove(connection) && connection.isReusable()) {
            idle.add(connection);
            if (idle.size() > MOST_IDLE) {
                discard(idle.remove());
            }
        } else {
            discard(connection);
        }
    }

    /** Ends a request that is no longer waited for. */
    synchronized void abort(HttpConnection connection) {
        if (busy.remove(connection)) {
            discard(connection);
        }
    }

    /** After a failure, the idle connections are probably dead too. */
    synchronized void closeIdle() {
        idle.forEach(ConnectionPool::discard);
        idle.clear();
        usesSpares = false;
    }

    synchronized void reloadAuthorities() throws IOException {
        tls = shared.trusting(Files.readString(authorities), authorities);
    }

    synchronized void close() {
        closed = true;
        idle.removeIf(shared::keep);
        closeIdle();
        busy.forEach(ConnectionPool::discard);
        busy.clear();
    }

    private HttpConnection spareOrNew() {
        HttpConnection spare = usesSpares ? shared.takeSpare() : null;
        if (spare != null) {
            if (spare.leadsTo(tls, host, port)) {
                return spare;
            }
            discard(spare);
        }
        return new HttpConnection(tls, host, port);
    }

    private static void discard(HttpConnection connection) {
        try {
            connection.close();
        } catch (IOException e) {
            // Nothing uses the socket again, and the caller may be renewing the lease.
            System.getLogger(ConnectionPool.class.getName()).log(System.Logger.Level.WARNING,
                    "cannot close a connection to the API server", e);
        }
    }
}
