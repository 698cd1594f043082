package dev.highlander.ownership.raft.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A trust manager that validates peers against the node's current CAs. It supports only the {@code SSLEngine}
 * overloads, which gRPC uses, because hostname verification needs the connection.
 */
final class NodeTrustManager extends X509ExtendedTrustManager {
    private final NodeTls tls;

    NodeTrustManager(NodeTls tls) {
        this.tls = tls;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            tls.material().trust().checkClientTrusted(chain, type, engine);
        } catch (CertificateException | RuntimeException e) {
            // ServerHandshakes logs this, since it knows the peer's address.
            throw new UntrustedPeerException(chain, e);
        }
        preventResumption(engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            tls.material().trust().checkServerTrusted(chain, type, engine);
        } catch (CertificateException | RuntimeException e) {
            UntrustedPeerException refusal = new UntrustedPeerException(chain, e);
            tls.refused(engine.getPeerHost() + ":" + engine.getPeerPort(), refusal);
            throw refusal;
        }
        preventResumption(engine);
    }

    /**
     * Prevents TLS session resumption. A resumed session skips certificate validation, so a peer would be accepted for
     * another day after its certificate expired or its CA was removed.
     */
    private static void preventResumption(SSLEngine engine) {
        SSLSession session = engine.getHandshakeSession();
        if (session != null) {
            session.invalidate();
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
            throws CertificateException {
        throw unknownConnection();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
            throws CertificateException {
        throw unknownConnection();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw unknownConnection();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw unknownConnection();
    }

    private static CertificateException unknownConnection() {
        return new CertificateException("a node's certificate is checked on an SSLEngine's connection only");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return tls.material().trust().getAcceptedIssuers();
    }
}
