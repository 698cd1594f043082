package dev.highlander.tls;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * The user and groups in an X.509 subject. Signing requests and certificates are both read here, so that no encoding
 * can mean one thing to the signer and another to authentication.
 *
 * @param user the last common name (CN), as in Go; empty if there is none
 * @param groups every organization (O), also those that share one relative name
 */
public record SubjectName(String user, List<String> groups) {
    private static final byte[] COMMON_NAME = {0x55, 0x04, 0x03};
    private static final byte[] ORGANIZATION = {0x55, 0x04, 0x0a};
    private static final int UTF8_STRING = 0x0C;
    private static final int NUMERIC_STRING = 0x12;
    private static final int PRINTABLE_STRING = 0x13;
    private static final int T61_STRING = 0x14;
    private static final int IA5_STRING = 0x16;
    private static final int BMP_STRING = 0x1E;

    /**
     * Reads a subject.
     *
     * @throws IllegalArgumentException if a user or group is no ordinary string
     */
    public static SubjectName of(X500Principal subject) {
        String user = "";
        List<String> groups = new ArrayList<>();
        for (byte[] relativeName : Der.children(subject.getEncoded())) {
            for (byte[] attribute : Der.children(relativeName)) {
                List<byte[]> typeAndValue = Der.children(attribute);
                byte[] type = Der.content(typeAndValue.getFirst());
                if (Arrays.equals(type, COMMON_NAME)) {
                    user = text(typeAndValue.getLast());
                } else if (Arrays.equals(type, ORGANIZATION)) {
                    groups.add(text(typeAndValue.getLast()));
                }
            }
        }
        return new SubjectName(user, List.copyOf(groups));
    }

    private static String text(byte[] value) {
        Charset charset = switch (value[0]) {
            case UTF8_STRING -> StandardCharsets.UTF_8;
            case NUMERIC_STRING, PRINTABLE_STRING, T61_STRING, IA5_STRING -> StandardCharsets.ISO_8859_1;
            case BMP_STRING -> StandardCharsets.UTF_16BE;
            default -> throw new IllegalArgumentException(
                    "the subject has a name with ASN.1 tag " + value[0] + "; use a UTF8String");
        };
        String text = new String(Der.content(value), charset);
        // Go drops a BMPString's final NUL, so an aggregated API server would see another name.
        if (text.indexOf(0) >= 0) {
            throw new IllegalArgumentException("the subject has a name with a NUL character");
        }
        return text;
    }
}
