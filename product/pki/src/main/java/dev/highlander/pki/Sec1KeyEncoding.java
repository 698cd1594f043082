package dev.highlander.pki;

import dev.highlander.tls.Der;
import java.math.BigInteger;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Encodes EC private keys in SEC 1 format (RFC 5915, {@code EC PRIVATE KEY}).
 *
 * <p>Key files use this format because some clients assume that a PKCS #8 (RFC 5208) key is an RSA key.
 */
final class Sec1KeyEncoding {
    private static final int BITS = 0x03;
    private static final int PARAMETERS = 0xA0;
    private static final int PUBLIC_KEY = 0xA1;
    private static final byte[] ALL_BITS_USED = {0};
    /** The prefix of an uncompressed point (SEC 1, section 2.3.3). */
    private static final byte[] UNCOMPRESSED = {4};
    private static final byte[] VERSION_ONE = {2, 1, 1};
    /** The object identifier 1.2.840.10045.3.1.7, the curve P-256. */
    private static final byte[] P256 = HexFormat.of().parseHex("06082a8648ce3d030107");
    private static final int P256_BITS = 256;

    private Sec1KeyEncoding() {}

    /** Whether the key is on P-256, the only supported curve. */
    static boolean fits(PrivateKey key) {
        return key instanceof ECPrivateKey elliptic
                && elliptic.getParams().getOrder().bitLength() == P256_BITS
                && elliptic.getParams().getCofactor() == 1
                && endsWithCurve(key.getEncoded());
    }

    private static boolean endsWithCurve(byte[] general) {
        // There are other 256-bit curves, so look for the P-256 OID near the start of the PKCS #8 encoding.
        byte[] head = Arrays.copyOf(general, Math.min(general.length, 40));
        return HexFormat.of().formatHex(head).contains(HexFormat.of().formatHex(P256));
    }

    /**
     * Encodes the key in SEC 1 format. The public key is optional in the standard, but is required by Bouncy Castle,
     * which the official Java client uses.
     */
    static byte[] own(ECPrivateKey key, ECPublicKey publicKey) {
        int size = P256_BITS / 8;
        byte[] point = Der.element(BITS, ALL_BITS_USED, UNCOMPRESSED, fixed(publicKey.getW().getAffineX(), size),
                fixed(publicKey.getW().getAffineY(), size));
        return Der.element(Der.SEQUENCE, VERSION_ONE, Der.element(Der.OCTET_STRING, fixed(key.getS(), size)),
                Der.element(PARAMETERS, P256),
                Der.element(PUBLIC_KEY, point));
    }

    private static byte[] fixed(BigInteger number, int size) {
        byte[] bytes = number.toByteArray();
        byte[] fixed = new byte[size];
        int count = Math.min(bytes.length, size);
        System.arraycopy(bytes, bytes.length - count, fixed, size - count, count);
        return fixed;
    }
}
