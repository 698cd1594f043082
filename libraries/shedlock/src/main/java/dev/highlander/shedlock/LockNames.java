package dev.highlander.shedlock;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.ownership.LeaseName;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Maps ShedLock's lock names, which may be any text, to lease names. */
final class LockNames {
    private static final int LONGEST = 253;
    /** No escaped byte looks like this, so a shortened name equals no other. */
    private static final String DIGEST_MARK = ":sha256:";

    private LockNames() {}

    /** A byte that a lease name cannot have becomes a colon and two hex digits. The end of too long a name becomes a digest. */
    static LeaseName leaseOf(String name) {
        byte[] bytes = name.getBytes(UTF_8);
        StringBuilder lease = new StringBuilder("shedlock/");
        for (byte each : bytes) {
            if (each > 0 && (Character.isLetterOrDigit(each) || "._/-".indexOf(each) >= 0)) {
                lease.append((char) each);
            } else {
                lease.append(':').append(HexFormat.of().toHexDigits(each));
            }
        }
        if (lease.length() > LONGEST) {
            String digest = DIGEST_MARK + HexFormat.of().formatHex(sha256(bytes));
            lease.setLength(LONGEST - digest.length());
            lease.append(digest);
        }
        return LeaseName.of(lease.toString());
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available, expected in every JDK", e);
        }
    }
}
