package dev.highlander.app.operate;

import dev.highlander.app.cli.UserError;
import dev.highlander.pki.OwnKey;
import dev.highlander.pki.Pem;
import dev.highlander.tls.PemCertificates;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Builds the TLS contexts for console clients: the trusted certificates and the client certificate. */
final class ConsoleTls {

    private ConsoleTls() {}

    /** A context for that console. */
    static SSLContext of(ConsoleTarget.Resolved target) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(shown(target), trusted(target), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new UserError("the certificates to reach " + target.base() + " cannot be used: " + e.getMessage());
        }
    }

    /** A context for plain HTTP, which trusts nobody. Without one, an HTTP client would take the time to read Java's trust store. */
    static SSLContext unused() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no TLS", e);
        }
    }

    /**
     * A context for a pod behind a port-forward. The API server has chosen the pod, so the certificate's names are not checked.
     *
     * @param pem the pod's own certificate and its CA, unless the target names a CA
     */
    static SSLContext forwarded(ConsoleTarget.Resolved target, String pod, String pem) {
        try {
            List<X509Certificate> anchors = target.authorities().isPresent()
                    ? Pem.certificates(target.authorities().get())
                    : CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)))
                            .stream().map(X509Certificate.class::cast).toList();
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(shown(target), new TrustManager[]{new AnyName(anchors)}, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new UserError("the certificates to reach " + pod + " cannot be used: " + e.getMessage());
        }
    }

    private static TrustManager @Nullable [] trusted(ConsoleTarget.Resolved target)
            throws GeneralSecurityException, IOException {
        if (target.authorities().isEmpty()) {
            return target.pinned().isEmpty()
                    ? null
                    : new TrustManager[]{new AnyName(List.of(Pem.certificates(target.pinned().get()).getFirst()))};
        }
        return new TrustManager[]{PemCertificates.trusting(Pem.certificates(target.authorities().get()))};
    }

    private static KeyManager @Nullable [] shown(ConsoleTarget.Resolved target)
            throws GeneralSecurityException, IOException {
        Optional<Path> key = target.key();
        if (target.certificate().isEmpty() || key.isEmpty()) {
            return null;
        }
        return new KeyManager[]{
            new OwnKey(Pem.privateKey(key.get()), Pem.certificates(target.certificate().get()))};
    }

    /** Trusts some certificates and those that they have signed, whatever name the server is reached by. */
    private static final class AnyName extends X509ExtendedTrustManager {
        private final List<X509Certificate> anchors;
        private final X509TrustManager signatures;

        AnyName(List<X509Certificate> anchors) throws GeneralSecurityException, IOException {
            this.anchors = anchors;
            this.signatures = PemCertificates.trusting(anchors);
        }

        private void check(X509Certificate[] chain, String type) throws CertificateException {
            if (chain.length == 0 || !anchors.contains(chain[0])) {
                signatures.checkServerTrusted(chain, type);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            check(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            throw new CertificateException("this trust manager verifies only server certificates");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw new CertificateException("this trust manager verifies only server certificates");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this trust manager verifies only server certificates");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
