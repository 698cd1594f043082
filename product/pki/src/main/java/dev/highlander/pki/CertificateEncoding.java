package dev.highlander.pki;

import dev.highlander.tls.Der;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Encodes X.509 certificates and their parts in DER; section numbers are those of RFC 5280. The JDK signs and parses certificates but has no API
 * to build one, and Bouncy Castle 1.87 would add 9.5 MB to the product's image, and 0.3 s of CPU to each start that signs a certificate.
 */
final class CertificateEncoding {
    /** The purposes of an extended key usage (4.2.1.12). */
    enum Purpose {
        SERVER("2b06010505070301"), CLIENT("2b06010505070302");

        private final String oid;

        Purpose(String oid) {
            this.oid = oid;
        }
    }

    // Object identifiers, as the hex content of their DER encoding.
    private static final String COMMON_NAME = "550403";
    private static final String ORGANIZATION = "55040a";
    private static final String SUBJECT_KEY_ID = "551d0e";
    private static final String KEY_USAGE = "551d0f";
    private static final String ALTERNATIVE_NAMES = "551d11";
    private static final String BASIC_CONSTRAINTS = "551d13";
    private static final String AUTHORITY_KEY_ID = "551d23";
    private static final String EXTENDED_KEY_USAGE = "551d25";
    private static final String ECDSA_WITH_SHA256 = "2a8648ce3d040302";

    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OID = 0x06;
    private static final int UTF8_STRING = 0x0C;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SET = 0x31;
    private static final int KEY_ID = 0x80;
    private static final int DNS_NAME = 0x82;
    private static final int IP_ADDRESS = 0x87;
    private static final int EXTENSIONS = 0xA3;

    private static final byte[] VERSION_3 = hex("a003020102");
    private static final byte[] TRUE = hex("0101ff");
    private static final byte[] PATH_LENGTH_0 = hex("020100");
    /** digitalSignature, keyCertSign and cRLSign (4.2.1.3). */
    private static final byte[] AUTHORITY_USAGE = hex("03020186");
    /** digitalSignature. */
    private static final byte[] LEAF_USAGE = hex("03020780");
    private static final Instant FIRST_GENERALIZED_TIME = Instant.parse("2050-01-01T00:00:00Z");
    private static final SecureRandom RANDOM = new SecureRandom();

    private CertificateEncoding() {}

    /** Signs a certificate (4.1) with an EC key. Names and extensions are those that the other methods return. */
    static X509Certificate sign(byte[] subject, PublicKey key, Instant notBefore, Instant notAfter,
            List<byte[]> extensions, byte[] issuer, PrivateKey issuerKey) throws GeneralSecurityException {
        // A random, non-zero serial number of 127 bits, so that collisions are negligible.
        byte[] serial = Der.element(INTEGER, new BigInteger(127, RANDOM).setBit(126).toByteArray());
        byte[] algorithm = sequence(oid(ECDSA_WITH_SHA256));
        byte[] content = sequence(VERSION_3, serial, algorithm, issuer, sequence(time(notBefore), time(notAfter)),
                subject, key.getEncoded(), Der.element(EXTENSIONS, sequence(extensions.stream())));
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(issuerKey);
        signer.update(content);
        byte[] certificate = sequence(content, algorithm, Der.element(BIT_STRING, new byte[]{0}, signer.sign()));
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(certificate));
    }

    /** A distinguished name, in which Kubernetes reads the organizations as groups. */
    static byte[] name(String commonName, List<String> organizations) {
        return sequence(Stream.concat(organizations.stream().map(each -> attribute(ORGANIZATION, each)),
                Stream.of(attribute(COMMON_NAME, commonName))));
    }

    /** The extensions of a CA that signs only leaf certificates. */
    static List<byte[]> authorityExtensions(PublicKey key) throws GeneralSecurityException {
        return List.of(critical(BASIC_CONSTRAINTS, sequence(TRUE, PATH_LENGTH_0)), critical(KEY_USAGE, AUTHORITY_USAGE),
                extension(SUBJECT_KEY_ID, Der.element(Der.OCTET_STRING, keyId(key))));
    }

    /**
     * The extensions to copy when renewing a certificate: all but the authority key identifier, which may contain the
     * old serial number.
     */
    static List<byte[]> renewalExtensions(X509Certificate old) throws GeneralSecurityException {
        return Der.children(old.getTBSCertificate()).stream().filter(field -> field[0] == (byte) EXTENSIONS)
                .flatMap(field -> Der.children(Der.content(field)).stream())
                .filter(extension -> !Arrays.equals(Der.children(extension).getFirst(), oid(AUTHORITY_KEY_ID)))
                .toList();
    }

    /** The extensions of a server's or client's certificate, apart from its alternative names. */
    static List<byte[]> leafExtensions(PublicKey key, X509Certificate authority, List<Purpose> purposes)
            throws GeneralSecurityException {
        byte[] stated = authority.getExtensionValue("2.5.29.14");
        byte[] authorityKeyId = stated == null ? keyId(authority.getPublicKey()) : Der.content(Der.content(stated));
        return List.of(critical(BASIC_CONSTRAINTS, sequence()), critical(KEY_USAGE, LEAF_USAGE),
                extension(AUTHORITY_KEY_ID, sequence(Der.element(KEY_ID, authorityKeyId))),
                extension(SUBJECT_KEY_ID, Der.element(Der.OCTET_STRING, keyId(key))),
                extension(EXTENDED_KEY_USAGE, sequence(purposes.stream().map(purpose -> oid(purpose.oid)))));
    }

    /** DNS names and IP addresses as {@code GeneralNames} (4.2.1.6). */
    static byte[] generalNames(Collection<String> names) {
        return sequence(names.stream().map(name -> ServerNames.isAddress(name)
                ? Der.element(IP_ADDRESS, InetAddress.ofLiteral(name).getAddress())
                : Der.element(DNS_NAME, name.getBytes(StandardCharsets.US_ASCII))));
    }

    static byte[] alternativeNames(byte[] generalNames) {
        return extension(ALTERNATIVE_NAMES, generalNames);
    }

    /** The key identifier: the SHA-1 of the public key's bits (4.2.1.2). Security does not depend on this hash. */
    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        byte[] bits = Der.content(Der.children(key.getEncoded()).getLast());
        return MessageDigest.getInstance("SHA-1").digest(Arrays.copyOfRange(bits, 1, bits.length));
    }

    /** Years before 2050 have two digits (4.1.2.5). */
    private static byte[] time(Instant instant) {
        boolean early = instant.isBefore(FIRST_GENERALIZED_TIME);
        return Der.element(early ? UTC_TIME : GENERALIZED_TIME,
                DateTimeFormatter.ofPattern(early ? "uuMMddHHmmss'Z'" : "uuuuMMddHHmmss'Z'", Locale.ROOT)
                        .format(instant.atOffset(ZoneOffset.UTC)).getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] attribute(String type, String value) {
        return Der.element(SET, sequence(oid(type), Der.element(UTF8_STRING, value.getBytes(StandardCharsets.UTF_8))));
    }

    private static byte[] extension(String type, byte[] value) {
        return sequence(oid(type), Der.element(Der.OCTET_STRING, value));
    }

    private static byte[] critical(String type, byte[] value) {
        return sequence(oid(type), TRUE, Der.element(Der.OCTET_STRING, value));
    }

    private static byte[] sequence(Stream<byte[]> elements) {
        return sequence(elements.toArray(byte[][]::new));
    }

    private static byte[] sequence(byte[]... elements) {
        return Der.element(Der.SEQUENCE, elements);
    }

    private static byte[] oid(String content) {
        return Der.element(OID, hex(content));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
