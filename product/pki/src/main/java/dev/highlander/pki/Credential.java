package dev.highlander.pki;

import dev.highlander.tls.PemKeys;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;

/**
 * A certificate and its private key.
 *
 * @param key the private key
 * @param certificate the certificate
 */
public record Credential(PrivateKey key, X509Certificate certificate) {
    /** Hides the key. */
    @Override
    public String toString() {
        return "Credential[" + certificate.getSubjectX500Principal() + "]";
    }

    /** A fresh key pair on P-256. */
    public static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /** Whether the private key matches the certificate. */
    public boolean belongsTogether() {
        return PemKeys.belongsTo(key, certificate);
    }

    /** Whether the certificate is valid now and stays valid for at least the given time. */
    boolean validFor(Duration time, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && now.plus(time).isBefore(certificate.getNotAfter().toInstant());
    }

    /** Whether that authority has signed the certificate. */
    boolean issuedBy(X509Certificate authority) {
        try {
            certificate.verify(authority.getPublicKey());
            return certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
