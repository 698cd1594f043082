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
 * What a set of TLS files held at one time.
 *
 * @param key the key of the first certificate of the chain
 * @param chain the own certificate, then those between it and its authority
 * @param trust accepts the peers that the authorities have signed; it accepts nobody if there are no authorities
 */
public record TlsMaterial(PrivateKey key, List<X509Certificate> chain, X509ExtendedTrustManager trust) {
    /** Copies the list. */
    public TlsMaterial {
        chain = List.copyOf(chain);
    }

    /**
     * Reads the files.
     *
     * @throws IOException if one is missing or damaged, or key and certificate are no pair; the message names the file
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

    /** The own certificate. */
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /** Hides the key. */
    @Override
    public String toString() {
        return "TlsMaterial[" + certificate().getSubjectX500Principal() + "]";
    }
}
