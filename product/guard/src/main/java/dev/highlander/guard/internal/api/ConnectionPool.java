package dev.highlander.guard.internal.api;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** The connections to one server. They are used in turn, so each new watch keeps a spare one from going idle for long. Thread-safe. */
final class ConnectionPool {
    private static final int MOST_IDLE = 2;
    /** A server sends tickets with each handshake, and Java would keep them for a day. */
    private static final int MOST_SESSIONS = 4;

    private final String host;
    private final int port;
    private final Path authorities;
    // Guarded by this: all below.
    private final Deque<HttpConnection> idle = new ArrayDeque<>();
    private final Set<HttpConnection> busy = new HashSet<>();
    private String trustedPem;
    private SSLSocketFactory tls;
    private boolean closed;

    ConnectionPool(String host, int port, Path authorities) throws IOException {
        this.host = host;
        this.port = port;
        this.authorities = authorities;
        this.trustedPem = Files.readString(authorities);
        this.tls = trusting(trustedPem);
    }

    /** An idle connection, or else one that is yet to connect. Give it back by {@link #release}. */
    synchronized HttpConnection take() throws IOException {
        if (closed) {
            throw new IOException("the client is closed");
        }
        HttpConnection connection = idle.isEmpty() ? new HttpConnection(tls, host, port) : idle.remove();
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
    }

    synchronized void reloadAuthorities() throws IOException {
        String pem = Files.readString(authorities);
        if (!pem.equals(trustedPem)) {
            tls = trusting(pem);
            trustedPem = pem;
        }
    }

    synchronized void close() {
        closed = true;
        closeIdle();
        busy.forEach(ConnectionPool::discard);
        busy.clear();
    }

    private SSLSocketFactory trusting(String pem) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)))) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            context.getClientSessionContext().setSessionCacheSize(MOST_SESSIONS);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + " holds no certificates: " + e.getMessage(), e);
        }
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
