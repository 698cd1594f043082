package dev.highlander.guard.internal.api;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * What the agents of one process share, because a TLS handshake costs more than a short run's requests: the TLS context, and
 * the idle connections of agents that have ended. A connection carries no credentials. Thread-safe.
 */
public final class SharedConnections {
    /** A server sends tickets with each handshake, and Java would keep them for a day. */
    private static final int MOST_SESSIONS = 4;

    private final int mostSpare;
    // Guarded by this: all below.
    private final Deque<HttpConnection> spare = new ArrayDeque<>();
    private String trustedPem = "";
    private @Nullable SSLSocketFactory latest;

    public SharedConnections(int mostSpare) {
        this.mostSpare = mostSpare;
    }

    /** Returns false if there is no room, and the caller must close it. */
    synchronized boolean keep(HttpConnection idle) {
        return spare.size() < mostSpare && spare.offerFirst(idle);
    }

    synchronized @Nullable HttpConnection takeSpare() {
        return spare.poll();
    }

    /** {@code file} is only for the error message. */
    synchronized SSLSocketFactory trusting(String pem, Path file) throws IOException {
        if (latest == null || !pem.equals(trustedPem)) {
            latest = build(pem, file);
            trustedPem = pem;
        }
        return latest;
    }

    private static SSLSocketFactory build(String pem, Path file) throws IOException {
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
            throw new IOException(file + " holds no certificates: " + e.getMessage(), e);
        }
    }
}
