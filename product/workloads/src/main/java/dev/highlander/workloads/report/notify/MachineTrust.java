package dev.highlander.workloads.report.notify;

import dev.highlander.tls.PemCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The CAs for receivers: Java's, and those that are installed on this machine, which a bundled Java does not know. */
final class MachineTrust {
    private static final Logger log = LoggerFactory.getLogger(MachineTrust.class);
    /** Of Debian and Alpine, Red Hat since and before version 10, SUSE, and macOS. */
    private static final List<String> BUNDLES = List.of("/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
            "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem");

    private MachineTrust() {}

    /** A trust store that the user has given to Java counts alone. {@code SSL_CERT_FILE} names another bundle, as for OpenSSL. */
    static SSLContext context(Map<String, String> environment) {
        try {
            Path bundle = bundle(environment);
            if (bundle != null && System.getProperty("javax.net.ssl.trustStore") == null
            // Only Java's default context presents the client certificate of a key store.
                    && System.getProperty("javax.net.ssl.keyStore") == null) {
                try {
                    return trusting(Stream.concat(javaAuthorities(), PemCertificates.read(bundle).stream()).distinct()
                            .toList());
                } catch (IOException e) {
                    log.warn("cannot read the machine's CAs, so notifications trust only Java's error=\"{}\"",
                            e.toString());
                }
            }
            return SSLContext.getDefault();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot set up TLS for notifications; check Java's trust store", e);
        }
    }

    static SSLContext trusting(List<X509Certificate> authorities) throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[]{PemCertificates.trusting(authorities)}, null);
        return context;
    }

    private static @Nullable Path bundle(Map<String, String> environment) {
        String named = environment.getOrDefault("SSL_CERT_FILE", "");
        if (!named.isEmpty()) {
            return Path.of(named);
        }
        return BUNDLES.stream().map(Path::of).filter(Files::exists).findFirst().orElse(null);
    }

    private static Stream<X509Certificate> javaAuthorities() throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init((KeyStore) null);
        return Stream.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
    }
}
