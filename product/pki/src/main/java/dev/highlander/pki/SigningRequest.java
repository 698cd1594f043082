package dev.highlander.pki;

import dev.highlander.tls.SubjectName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.jspecify.annotations.Nullable;

/** A PKCS #10 certificate signing request (CSR). Requires Bouncy Castle. */
public final class SigningRequest {
    private static final String BEGIN = "-----BEGIN CERTIFICATE REQUEST-----";
    private static final String END = "-----END CERTIFICATE REQUEST-----";

    private final JcaPKCS10CertificationRequest request;
    private final SubjectName name;

    private SigningRequest(JcaPKCS10CertificationRequest request) throws IOException {
        this.request = request;
        this.name = SubjectName.of(new X500Principal(subject()));
    }

    /**
     * Parses a CSR and verifies its signature.
     *
     * @param encoded Base64-encoded PEM, as in {@code spec.request} of a {@code CertificateSigningRequest}
     * @throws PkiException if it is malformed or its signature is invalid
     */
    public static SigningRequest read(String encoded) throws PkiException {
        try {
            String text = new String(Base64.getDecoder().decode(encoded), StandardCharsets.US_ASCII);
            int begin = text.indexOf(BEGIN);
            int end = text.indexOf(END);
            if (begin < 0 || end < begin) {
                throw new PkiException("PEM block type must be CERTIFICATE REQUEST", null);
            }
            JcaPKCS10CertificationRequest request = new JcaPKCS10CertificationRequest(
                    Base64.getMimeDecoder().decode(text.substring(begin + BEGIN.length(), end)));
            if (!request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(request.getPublicKey()))) {
                throw new PkiException("the certificate request is not signed by its own key", null);
            }
            return new SigningRequest(request);
        } catch (PkiException e) {
            throw e;
        } catch (IOException | IllegalArgumentException | GeneralSecurityException | OperatorCreationException
                | PKCSException e) {
            throw new PkiException("the certificate request is damaged: " + e.getMessage(), e);
        }
    }

    /** Creates a CSR for a subject and an EC key, in the form that {@link #read} takes. */
    public static String create(X500Principal subject, KeyPair keys) throws PkiException {
        try {
            byte[] request = new JcaPKCS10CertificationRequestBuilder(subject, keys.getPublic())
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())).getEncoded();
            return Base64.getEncoder()
                    .encodeToString(Pem.block("CERTIFICATE REQUEST", request).getBytes(StandardCharsets.US_ASCII));
        } catch (IOException | OperatorCreationException e) {
            throw new PkiException("cannot create a certificate request for " + subject + ": " + e.getMessage(), e);
        }
    }

    /** The requested user name (CN), or empty. */
    public String user() {
        return name.user();
    }

    /** The requested groups (O). */
    public List<String> groups() {
        return name.groups();
    }

    /** Whether every subject alternative name is a DNS name or an IP address. */
    public boolean namesOnlyHosts() {
        GeneralNames names = alternativeNames();
        return names == null || Arrays.stream(names.getNames())
                .allMatch(each -> each.getTagNo() == GeneralName.dNSName || each.getTagNo() == GeneralName.iPAddress);
    }

    /** Whether the request has subject alternative names. */
    public boolean hasFurtherNames() {
        return alternativeNames() != null;
    }

    /** The requested {@code GeneralNames} in DER; null if there are none. */
    byte @Nullable [] furtherNames() throws IOException {
        GeneralNames names = alternativeNames();
        return names == null ? null : names.getEncoded(ASN1Encoding.DER);
    }

    private @Nullable GeneralNames alternativeNames() {
        Extensions extensions = request.getRequestedExtensions();
        return extensions == null ? null : GeneralNames.fromExtensions(extensions, Extension.subjectAlternativeName);
    }

    byte[] subject() throws IOException {
        return request.getSubject().getEncoded(ASN1Encoding.DER);
    }

    PublicKey key() throws GeneralSecurityException {
        return request.getPublicKey();
    }
}
