package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies client certificates after the TLS handshake instead of during it, so that a client with an untrusted
 * certificate can still use a token or get an HTTP error. The handshake still proves possession of the private key.
 */
final class ClientCertificates {
    /**
     * The result of verifying a certificate.
     *
     * @param certificate the client's certificate if it is trusted, else null
     * @param problem why it is not trusted, else null
     */
    record Verification(@Nullable X509Certificate certificate, @Nullable String problem) {
        static final Verification NONE = new Verification(null, null);
    }

    private final List<X509Certificate> authorities;
    private final X509TrustManager trustManager;

    ClientCertificates(List<X509Certificate> authorities) throws GeneralSecurityException {
        this.authorities = List.copyOf(authorities);
        this.trustManager = trustManager(authorities);
    }

    private static X509TrustManager trustManager(List<X509Certificate> authorities) throws GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        try {
            trusted.load(null, null);
        } catch (IOException e) {
            throw new GeneralSecurityException("cannot create an empty key store", e);
        }
        for (int i = 0; i < authorities.size(); i++) {
            trusted.setCertificateEntry("authority-" + i, authorities.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    /** Whether any client CA is configured. */
    boolean wanted() {
        return !authorities.isEmpty();
    }

    /** Verifies a client's chain, leaf first. The chain is null or empty if the client presented none. */
    Verification verification(X509Certificate @Nullable [] chain) {
        if (chain == null || chain.length == 0 || authorities.isEmpty()) {
            return Verification.NONE;
        }
        try {
            trustManager.checkClientTrusted(chain, "UNKNOWN");
            return new Verification(chain[0], null);
        } catch (CertificateException e) {
            return new Verification(null,
                    "certificate of " + chain[0].getSubjectX500Principal() + ": " + e.getMessage());
        }
    }

    /** Returns a trust manager that advertises the client CAs but accepts any certificate in the handshake. */
    X509ExtendedTrustManager lenient() {
        return new X509ExtendedTrustManager() {
            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return authorities.toArray(X509Certificate[]::new);
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType) {}

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket) {}

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine) {}

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
                throw new CertificateException("this is a server");
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
                    throws CertificateException {
                throw new CertificateException("this is a server");
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
                    throws CertificateException {
                throw new CertificateException("this is a server");
            }
        };
    }
}
