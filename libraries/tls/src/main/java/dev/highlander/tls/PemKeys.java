package dev.highlander.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Reads private keys in PEM: PKCS#8 (RFC 5958), plain or encrypted, PKCS#1 (RFC 8017) and SEC1 (RFC 5915). The JDK
 * reads only PKCS#8, so the other two are wrapped in it. No error message contains any part of a key.
 */
public final class PemKeys {
    private static final Pattern BLOCK = Pattern.compile(
            "-----BEGIN (|RSA |EC |ENCRYPTED )PRIVATE KEY-----(.*?)-----END \\1PRIVATE KEY-----", Pattern.DOTALL);
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS", "DSA");
    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] EC_PUBLIC_KEY_OID = HexFormat.of().parseHex("06072a8648ce3d0201");
    private static final byte SEC1_CURVE_TAG = (byte) 0xA0;
    private static final byte[] PROBE = "the key of this certificate".getBytes(StandardCharsets.US_ASCII);

    private PemKeys() {}

    /**
     * Returns the first private key of a text.
     *
     * @param source where the text comes from, for error messages
     * @param certified the public key of its certificate, which names the curve where a SEC1 key does not
     * @param password of an encrypted PKCS#8 key
     * @throws IOException if there is no key, or it is damaged or cannot be decrypted
     */
    public static PrivateKey parse(String source, String text, @Nullable PublicKey certified,
            @Nullable String password) throws IOException {
        Matcher block = BLOCK.matcher(text);
        if (!block.find()) {
            throw new IOException(source + ": no private key in it; expected PKCS#8, PKCS#1 or SEC1 in PEM");
        }
        String form = block.group(1);
        boolean encrypted = form.equals("ENCRYPTED ");
        // OpenSSL's traditional encryption, which the JDK cannot undo, shows in a header.
        if ((encrypted && password == null) || block.group(2).contains("Proc-Type:")) {
            throw new IOException(source + ": the private key is encrypted; expected one without a passphrase, "
                    + "as `openssl pkey -in FILE` prints it");
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            return key(encrypted && password != null ? decrypted(der, password) : switch (form) {
                case "RSA " -> pkcs8(RSA_ALGORITHM, der);
                case "EC " -> fromSec1(der, certified);
                default -> new PKCS8EncodedKeySpec(der);
            });
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new IOException(
                    source + ": the private key is damaged" + (encrypted ? ", or its password is wrong" : "")
                            + "; expected PKCS#8, PKCS#1 or SEC1 in PEM",
                    e);
        }
    }

    /** Returns whether the text holds an encrypted PKCS#8 key, which {@link #parse} needs a password for. */
    public static boolean needsPassword(String text) {
        return text.contains("-----BEGIN ENCRYPTED PRIVATE KEY-----");
    }

    /** Returns whether the private key is the one of this certificate. */
    public static boolean belongsTo(PrivateKey key, X509Certificate certificate) {
        if (key instanceof RSAKey own) {
            return certificate.getPublicKey() instanceof RSAKey certified
                    && own.getModulus().equals(certified.getModulus());
        }
        try {
            Signature signature = Signature.getInstance(switch (key.getAlgorithm()) {
                case "EC" -> "SHA256withECDSA";
                case "DSA" -> "SHA256withDSA";
                default -> key.getAlgorithm();
            });
            signature.initSign(key);
            signature.update(PROBE);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(PROBE);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            // Another algorithm, or another curve.
            return false;
        }
    }

    private static PKCS8EncodedKeySpec decrypted(byte[] der, String password)
            throws IOException, GeneralSecurityException {
        return new EncryptedPrivateKeyInfo(der)
                .getKeySpec(SecretKeyFactory.getInstance("PBE").generateSecret(new PBEKeySpec(password.toCharArray())));
    }

    /** SEC1 is a version, the secret, and optionally the curve and the public key. PKCS#8 names the curve outside of it. */
    private static PKCS8EncodedKeySpec fromSec1(byte[] der, @Nullable PublicKey certified)
            throws GeneralSecurityException, IOException {
        List<byte[]> fields = Der.children(der);
        if (fields.size() < 2) {
            throw new InvalidKeySpecException("a SEC1 key without a secret");
        }
        Optional<byte[]> named = fields.stream().filter(field -> field[0] == SEC1_CURVE_TAG)
                .flatMap(field -> Der.children(field).stream()).findFirst();
        return pkcs8(Der.element(Der.SEQUENCE, EC_PUBLIC_KEY_OID, named.isPresent() ? named.get() : curve(certified)),
                Der.element(Der.SEQUENCE, fields.get(0), fields.get(1)));
    }

    private static byte[] curve(@Nullable PublicKey certified) throws GeneralSecurityException, IOException {
        if (!(certified instanceof ECPublicKey elliptic)) {
            throw new InvalidKeySpecException("neither the SEC1 key nor a certificate names the curve");
        }
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(elliptic.getParams());
        return parameters.getEncoded();
    }

    private static PKCS8EncodedKeySpec pkcs8(byte[] algorithm, byte[] key) {
        return new PKCS8EncodedKeySpec(
                Der.element(Der.SEQUENCE, VERSION_0, algorithm, Der.element(Der.OCTET_STRING, key)));
    }

    private static PrivateKey key(PKCS8EncodedKeySpec encoded) throws GeneralSecurityException {
        InvalidKeySpecException none = new InvalidKeySpecException("expected a key for one of " + ALGORITHMS);
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
            } catch (InvalidKeySpecException e) {
                none.addSuppressed(e);
            }
        }
        throw none;
    }
}
