package dev.highlander.reconcile.connection;

import dev.highlander.tls.PemCertificates;
import dev.highlander.tls.PemKeys;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.CertUtils;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A kubeconfig's client certificate and private key, whether inline or in files.
 *
 * @param chain the certificate chain in PEM
 * @param key the private key in PEM
 */
record ClientCertificate(String chain, String key, X509Certificate leaf) {
    /**
     * A certificate expires soon in the last twentieth of its lifetime. For one year that is 18 days, by which time a
     * renewal in the last month should have happened.
     */
    private static final int LAST_PART = 20;

    /**
     * Reads the certificate and key; empty if the kubeconfig has none.
     *
     * @throws IOException if they are unreadable
     */
    static Optional<ClientCertificate> of(Config config) throws IOException {
        if ((config.getClientCertData() == null && config.getClientCertFile() == null)
                || (config.getClientKeyData() == null && config.getClientKeyFile() == null)) {
            return Optional.empty();
        }
        String chain = text(config.getClientCertData(), config.getClientCertFile());
        String key = text(config.getClientKeyData(), config.getClientKeyFile());
        return Optional
                .of(new ClientCertificate(chain, key, PemCertificates.parse("client-certificate", chain).getFirst()));
    }

    /** Fails if the key does not match the certificate, as when only one of the two files has been replaced. */
    void checkPair() throws IOException {
        if (!PemKeys.belongsTo(PemKeys.parse("client-key", key, leaf.getPublicKey(), null), leaf)) {
            throw new IOException("client-key is not the key of client-certificate");
        }
    }

    private static String text(@Nullable String data, @Nullable String file) throws IOException {
        try (InputStream in = CertUtils.getInputStreamFromDataOrFile(data, file)) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    Instant expiry() {
        return leaf.getNotAfter().toInstant();
    }

    boolean expiresSoon(Instant now) {
        Duration life = Duration.between(leaf.getNotBefore().toInstant(), expiry());
        return now.isAfter(expiry().minus(life.dividedBy(LAST_PART)));
    }

    @Override
    public String toString() {
        return "ClientCertificate[" + leaf.getSubjectX500Principal() + "]";
    }
}
