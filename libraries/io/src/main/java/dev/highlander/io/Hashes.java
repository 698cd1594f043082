package dev.highlander.io;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The hash functions that every Java has. A text is hashed in UTF-8. */
public final class Hashes {
    private Hashes() {}

    public static byte[] sha256(byte[] content) {
        return digest("SHA-256").digest(content);
    }

    public static byte[] sha256(String text) {
        return sha256(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The first bytes of a text's SHA-256, each as two hexadecimal digits. */
    public static String shortSha256(String text, int bytes) {
        return HexFormat.of().formatHex(sha256(text), 0, bytes);
    }

    public static byte[] sha512(byte[] content) {
        return digest("SHA-512").digest(content);
    }

    /** For content that is too large for memory. */
    public static MessageDigest newSha256() {
        return digest("SHA-256");
    }

    private static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java lacks " + algorithm, e);
        }
    }
}
