package dev.highlander.pki;

import dev.highlander.pki.CertificateEncoding.Purpose;
import dev.highlander.tls.Der;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** The cluster's CA, which issues server and client certificates. */
public final class CertificateAuthority {
    /** The validity period of a CA certificate. */
    static final Duration CA_VALIDITY = Duration.ofDays(3653);
    /** The validity period of a server or client certificate. */
    static final Duration LEAF_VALIDITY = Duration.ofDays(365);
    /** Certificates are backdated by this much to tolerate clock skew. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";
    private static final List<String> SERVER_AND_CLIENT = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

    private final Credential own;
    private final InstantSource clock;

    /** Uses an existing CA certificate and key. */
    public CertificateAuthority(Credential own, InstantSource clock) {
        this.own = own;
        this.clock = clock;
    }

    /**
     * Creates a self-signed CA.
     *
     * @param name its common name
     * @param clock determines the validity periods
     */
    public static CertificateAuthority create(String name, InstantSource clock) throws PkiException {
        try {
            KeyPair keys = Credential.newKeys();
            return selfSigned(CertificateEncoding.name(name, List.of()), keys,
                    CertificateEncoding.authorityExtensions(keys.getPublic()), clock);
        } catch (GeneralSecurityException e) {
            throw new PkiException("cannot create a CA: " + e.getMessage(), e);
        }
    }

    private static CertificateAuthority selfSigned(byte[] name, KeyPair keys, List<byte[]> extensions,
            InstantSource clock) throws GeneralSecurityException {
        Instant now = clock.instant();
        return new CertificateAuthority(new Credential(keys.getPrivate(), CertificateEncoding.sign(name,
                keys.getPublic(), now.minus(CLOCK_SKEW), now.plus(CA_VALIDITY), extensions, name,
                keys.getPrivate())), clock);
    }

    /** The CA certificate, for trust stores. */
    public X509Certificate certificate() {
        return own.certificate();
    }

    /** The CA's certificate and key. */
    Credential own() {
        return own;
    }

    /**
     * Renews the CA certificate with the same subject and key, so that issued certificates and existing trust stores
     * stay valid.
     */
    CertificateAuthority extended() throws PkiException {
        try {
            X509Certificate old = own.certificate();
            return selfSigned(old.getSubjectX500Principal().getEncoded(), new KeyPair(old.getPublicKey(), own.key()),
                    CertificateEncoding.renewalExtensions(old), clock);
        } catch (GeneralSecurityException e) {
            throw new PkiException("cannot renew the CA: " + e.getMessage(), e);
        }
    }

    /** Renews a client certificate with the same subject and key. */
    Credential reissue(Credential old) throws PkiException {
        return new Credential(old.key(), issue(old.certificate().getSubjectX500Principal().getEncoded(),
                old.certificate().getPublicKey(), LEAF_VALIDITY, List.of(Purpose.CLIENT), null));
    }

    /**
     * Issues a server certificate.
     *
     * @param names its DNS names and IP addresses, of which the first is also the common name; not empty
     */
    public Credential server(Collection<String> names) throws PkiException {
        return leaf(names.iterator().next(), List.of(), List.of(Purpose.SERVER), names);
    }

    /**
     * Issues a certificate for mTLS between peers, valid for both server and client authentication.
     *
     * @param name the common name (CN)
     * @param addresses the peer's DNS names and IP addresses; not empty
     */
    public Credential peer(String name, Collection<String> addresses) throws PkiException {
        return member(name, List.of(), addresses);
    }

    /**
     * Issues a server and client certificate for a cluster user that also serves requests, such as a node.
     *
     * @param user the user's name (CN)
     * @param groups the user's groups (O)
     * @param addresses its DNS names and IP addresses; not empty
     */
    public Credential member(String user, List<String> groups, Collection<String> addresses) throws PkiException {
        return leaf(user, groups, List.of(Purpose.SERVER, Purpose.CLIENT), addresses);
    }

    /**
     * Issues a client certificate.
     *
     * @param user the user's name (CN)
     * @param groups the user's groups (O)
     */
    public Credential client(String user, List<String> groups) throws PkiException {
        return leaf(user, groups, List.of(Purpose.CLIENT), List.of());
    }

    /**
     * Issues a certificate for the subject, key and alternative names of a CSR.
     *
     * @param server true for a server certificate, false for a client certificate
     * @param life the validity period, which is cut short at the CA's expiry
     */
    public X509Certificate answer(SigningRequest request, boolean server, Duration life) throws PkiException {
        try {
            return issue(request.subject(), request.key(), life, List.of(server ? Purpose.SERVER : Purpose.CLIENT),
                    request.furtherNames());
        } catch (GeneralSecurityException | IOException e) {
            throw new PkiException("cannot sign the certificate request of " + request.user() + ": " + e.getMessage(),
                    e);
        }
    }

    /**
     * Renews a {@link #member} certificate for the key of a CSR. The subject and addresses are the old certificate's.
     *
     * @throws PkiException if the old one is no valid member certificate of this CA
     */
    public X509Certificate renewMember(X509Certificate old, SigningRequest request) throws PkiException {
        try {
            old.verify(own.certificate().getPublicKey());
            old.checkValidity(Date.from(clock.instant()));
            byte[] addresses = old.getExtensionValue(ALTERNATIVE_NAMES);
            if (addresses == null || !SERVER_AND_CLIENT.equals(old.getExtendedKeyUsage())) {
                throw new CertificateException("it is not both a server and a client certificate");
            }
            return issue(old.getSubjectX500Principal().getEncoded(), request.key(), LEAF_VALIDITY,
                    List.of(Purpose.SERVER, Purpose.CLIENT), Der.content(addresses));
        } catch (GeneralSecurityException e) {
            throw new PkiException(
                    "cannot renew the certificate of " + old.getSubjectX500Principal() + ": " + e.getMessage(), e);
        }
    }

    private Credential leaf(String name, List<String> groups, List<Purpose> purposes, Collection<String> addresses)
            throws PkiException {
        try {
            KeyPair keys = Credential.newKeys();
            return new Credential(keys.getPrivate(), issue(CertificateEncoding.name(name, groups), keys.getPublic(),
                    LEAF_VALIDITY, purposes, addresses.isEmpty() ? null : CertificateEncoding.generalNames(addresses)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new PkiException("cannot make a certificate for " + name + ": " + e.getMessage(), e);
        }
    }

    private X509Certificate issue(byte[] subject, PublicKey key, Duration life, List<Purpose> purposes,
            byte @Nullable [] generalNames) throws PkiException {
        Instant now = clock.instant();
        Instant ownEnd = own.certificate().getNotAfter().toInstant();
        Instant end = now.plus(life).isBefore(ownEnd) ? now.plus(life) : ownEnd;
        try {
            List<byte[]> extensions = new ArrayList<>(
                    CertificateEncoding.leafExtensions(key, own.certificate(), purposes));
            if (generalNames != null) {
                extensions.add(CertificateEncoding.alternativeNames(generalNames));
            }
            return CertificateEncoding.sign(subject, key, now.minus(CLOCK_SKEW), end, extensions,
                    own.certificate().getSubjectX500Principal().getEncoded(), own.key());
        } catch (GeneralSecurityException e) {
            throw new PkiException(
                    "cannot make a certificate for " + new X500Principal(subject) + ": " + e.getMessage(),
                    e);
        }
    }
}
