package dev.highlander.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Reads X.509 certificates in PEM (RFC 7468). */
public final class PemCertificates {
    private static final Pattern BLOCK = Pattern
            .compile("-----BEGIN CERTIFICATE-----(.*?)-----END CERTIFICATE-----", Pattern.DOTALL);
    private static final String BEGIN = "-----BEGIN ";

    private PemCertificates() {}

    /**
     * Returns all certificates of a file, in order. A file in DER is read, too.
     *
     * @throws IOException if there is none or one is damaged; the message names the file
     */
    public static List<X509Certificate> read(Path file) throws IOException {
        return parse(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
    }

    /**
     * Returns all certificates of a text, in order, and skips other blocks, such as a key.
     *
     * @param source where the text comes from, for error messages
     * @throws IOException if there is none or one is damaged
     */
    public static List<X509Certificate> parse(String source, String text) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            for (Matcher block = BLOCK.matcher(text); block.find();) {
                certificates.addAll(decode(Base64.getMimeDecoder().decode(block.group(1))));
            }
            if (!text.contains(BEGIN) && !text.isEmpty() && text.charAt(0) == Der.SEQUENCE) {
                certificates.addAll(decode(text.getBytes(StandardCharsets.ISO_8859_1)));
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(source + ": a certificate is damaged; expected X.509 in PEM", e);
        }
        if (certificates.isEmpty()) {
            throw new IOException(source + ": no certificate in it; expected -----BEGIN CERTIFICATE-----");
        }
        return List.copyOf(certificates);
    }

    private static List<X509Certificate> decode(byte[] der) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast).toList();
    }

    /** Returns a trust manager that trusts the given CAs. */
    public static X509ExtendedTrustManager trusting(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        for (int i = 0; i < authorities.size(); i++) {
            trusted.setCertificateEntry("ca-" + i, authorities.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(trusted);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager extended) {
                return extended;
            }
        }
        throw new GeneralSecurityException("this JDK has no trust manager for X.509 certificates");
    }
}
