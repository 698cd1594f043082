package dev.highlander.pki;

import dev.highlander.tls.PemCertificates;
import dev.highlander.tls.PemKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.util.Base64;
import java.util.List;

/** Keys and certificates as PEM text (RFC 7468). */
public final class Pem {
    private static final String ELLIPTIC_LABEL = "EC PRIVATE KEY";
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[]{'\n'});

    private Pem() {}

    /** A certificate as text. */
    public static String encode(X509Certificate certificate) {
        try {
            return block("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("a certificate that can't be encoded", e);
        }
    }

    /**
     * A private key as unencrypted text: {@code EC PRIVATE KEY} if it is on P-256, else PKCS #8. Keep it secret.
     *
     * @param publicKey its public key
     */
    public static String encode(PrivateKey key, PublicKey publicKey) {
        return key instanceof ECPrivateKey elliptic && publicKey instanceof ECPublicKey point
                && Sec1KeyEncoding.fits(key)
                        ? block(ELLIPTIC_LABEL, Sec1KeyEncoding.own(elliptic, point))
                        : block("PRIVATE KEY", key.getEncoded());
    }

    static String block(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + LINES.encodeToString(content) + "\n-----END " + label + "-----\n";
    }

    /**
     * Reads all certificates of a file, in order.
     *
     * @throws PkiException if there is none, or one is damaged
     */
    public static List<X509Certificate> certificates(Path file) throws PkiException {
        return certificates(file.toString(), text(file));
    }

    /**
     * Parses all certificates in PEM text.
     *
     * @param source the text's name in error messages
     */
    public static List<X509Certificate> certificates(String source, String text) throws PkiException {
        try {
            return PemCertificates.parse(source, text);
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    /**
     * Reads an unencrypted EC or RSA private key in PKCS #8, SEC 1 or PKCS #1 format.
     *
     * @throws PkiException if the key is missing, corrupt or of another type
     */
    public static PrivateKey privateKey(Path file) throws PkiException {
        return privateKey(file.toString(), text(file));
    }

    /**
     * Parses a private key in PEM text.
     *
     * @param source the text's name in error messages
     */
    public static PrivateKey privateKey(String source, String text) throws PkiException {
        try {
            return PemKeys.parse(source, text, null, null);
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    private static String text(Path file) throws PkiException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new PkiException(file + ": not readable as PEM text (" + e + "); put a good file there", e);
        }
    }

    private static PkiException unusable(IOException reason) {
        return new PkiException(reason.getMessage() + "; put a good file there", reason);
    }
}
