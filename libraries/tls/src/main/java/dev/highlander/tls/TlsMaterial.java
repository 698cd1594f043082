package dev.highlander.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A snapshot of a set of TLS files.
 *
 * @param key the private key of the chain's first certificate
 * @param chain the leaf certificate, followed by any intermediates
 * @param trust trusts the configured CAs, and no peer if there are none
 */
public record TlsMaterial(PrivateKey key, List<X509Certificate> chain, X509ExtendedTrustManager trust) {
    public TlsMaterial {
        chain = List.copyOf(chain);
    }

    /**
     * Reads the files.
     *
     * @throws IOException if one is missing or invalid, or the key does not match the certificate; the message names
     *     the file
     */
    public static TlsMaterial read(Path certificate, Path key, Optional<Path> authorities) throws IOException {
        List<X509Certificate> trusted = authorities.isPresent() ? PemCertificates.read(authorities.get()) : List.of();
        List<X509Certificate> chain = PemCertificates.read(certificate);
        PrivateKey secret = PemKeys.parse(key.toString(), Files.readString(key, StandardCharsets.ISO_8859_1),
                chain.getFirst().getPublicKey(), null);
        if (!PemKeys.belongsTo(secret, chain.getFirst())) {
            throw new IOException(key + ": not the key of the certificate in " + certificate + "; expected a pair");
        }
        try {
            return new TlsMaterial(secret, chain, PemCertificates.trusting(trusted));
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities.orElse(certificate) + ": cannot be used: " + e.getMessage(), e);
        }
    }

    /** Returns the leaf certificate. */
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /** Hides the key. */
    @Override
    public String toString() {
        return "TlsMaterial[" + certificate().getSubjectX500Principal() + "]";
    }
}
