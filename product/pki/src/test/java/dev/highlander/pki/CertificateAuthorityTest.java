package dev.highlander.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.junit.jupiter.api.Test;

/** Checks our certificates with the JDK and Bouncy Castle. */
class CertificateAuthorityTest {
    /** A certificate issued on this date has a two-digit year in notBefore and a four-digit year in notAfter. */
    private static final Instant NOW = Instant.parse("2049-06-01T12:00:00Z");

    private final CertificateAuthority authority = CertificateAuthority.create("ca", InstantSource.fixed(NOW));

    CertificateAuthorityTest() throws PkiException {}

    @Test
    void anIssuedCertificateHasTheRequestedAttributes() throws Exception {
        X509Certificate leaf = authority
                .member("j\u00fcrgen", List.of("a,b", "c"), List.of("*.example.org", "10.0.0.1", "::1")).certificate();

        leaf.verify(authority.certificate().getPublicKey());
        assertThat(leaf.getSubjectX500Principal().getName()).isEqualTo("CN=j\u00fcrgen,O=c,O=a\\,b");
        assertThat(leaf.getSubjectAlternativeNames()).map(name -> String.valueOf(name.get(1)))
                .containsExactly("*.example.org", "10.0.0.1", "0:0:0:0:0:0:0:1");
        assertThat(leaf.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(leaf.getKeyUsage()).containsExactly(true, false, false, false, false, false, false, false, false);
        assertThat(leaf.getBasicConstraints()).isEqualTo(-1);
        assertThat(leaf.getNotBefore().toInstant()).isEqualTo(NOW.minusSeconds(300));
        assertThat(leaf.getNotAfter().toInstant()).isEqualTo(NOW.plus(Duration.ofDays(365)));
        assertThat(ASN1Primitive.fromByteArray(leaf.getEncoded()).getEncoded(ASN1Encoding.DER))
                .isEqualTo(leaf.getEncoded());
    }

    @Test
    void anAuthorityKeepsItsExtensionsAndItsKeyIdentifierWhenItIsExtended() throws Exception {
        X509Certificate extended = authority.extended().certificate();
        X509Certificate leaf = authority.client("user", List.of()).certificate();

        assertThat(extended.getBasicConstraints()).isZero();
        assertThat(extended.getKeyUsage()).containsExactly(true, false, false, false, false, true, true, false, false);
        assertThat(extended.getCriticalExtensionOIDs()).containsExactlyInAnyOrder("2.5.29.19", "2.5.29.15");
        assertThat(SubjectKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(extended).getExtensions())
                .getKeyIdentifier())
                .isEqualTo(new JcaX509ExtensionUtils().createSubjectKeyIdentifier(extended.getPublicKey())
                        .getKeyIdentifier())
                .isEqualTo(AuthorityKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(leaf).getExtensions())
                        .getKeyIdentifierOctets());
    }
}
