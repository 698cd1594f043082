package dev.highlander.pki;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Builds an {@link SSLContext} for TLS clients. */
public final class ClientContext {
    private ClientContext() {}

    /**
     * Returns a context that trusts one CA.
     *
     * @param credential the client certificate, or null for none
     */
    public static SSLContext of(X509Certificate authority, @Nullable Credential credential) throws PkiException {
        return of(List.of(authority), credential);
    }

    /**
     * Returns a context that trusts several CAs.
     *
     * @param authorities the CAs; empty for the JVM's default trust store
     * @throws PkiException if a certificate cannot be used
     */
    public static SSLContext of(List<X509Certificate> authorities, @Nullable Credential credential)
            throws PkiException {
        try {
            if (authorities.isEmpty()) {
                return context(null, credential);
            }
            KeyStore trusted = empty();
            for (int i = 0; i < authorities.size(); i++) {
                trusted.setCertificateEntry("ca-" + i, authorities.get(i));
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            return context(trust.getTrustManagers(), credential);
        } catch (GeneralSecurityException | IOException e) {
            throw new PkiException("a client certificate cannot be used: " + e.getMessage(), e);
        }
    }

    /** Returns a context that does not verify the server's certificate, like {@code insecureSkipTLSVerify}. */
    public static SSLContext ofAnybody(@Nullable Credential credential) {
        try {
            return context(InsecureTrustManager.alone(), credential);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has TLS", e);
        }
    }

    private static SSLContext context(TrustManager @Nullable [] trusted, @Nullable Credential credential)
            throws GeneralSecurityException {
        KeyManager[] own = credential == null
                ? null
                : new KeyManager[]{new OwnKey(credential.key(), List.of(credential.certificate()))};
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own, trusted, null);
        return context;
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
