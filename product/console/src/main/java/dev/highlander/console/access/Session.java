package dev.highlander.console.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A browser's session. Its cookie is these fields, signed with the digest of its token, so the browser need not keep the
 * token.
 *
 * @param expiresAt in epoch seconds
 * @param openedAt its place among the times of {@link SignOuts}
 * @param realm the id of the store in which its end would be recorded, or of the only process that accepts it
 */
record Session(long expiresAt, long openedAt, String id, String realm) {
    private static final String ALGORITHM = "HmacSHA256";
    /** Separates these signatures from any other use of the token. */
    private static final String PURPOSE = "highlander-console-session:";
    private static final Pattern COOKIE = Pattern
            .compile("([0-9]{1,18})\\.([0-9]{1,18})\\.([-\\w]{1,64})\\.([-\\w]{1,64})\\.[-\\w]{43}");

    /** The session of a cookie that was signed for the token with this digest. */
    static Optional<Session> verify(String cookie, byte[] digest) {
        Matcher fields = COOKIE.matcher(cookie);
        if (!fields.matches()) {
            return Optional.empty();
        }
        Session session = new Session(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2)),
                fields.group(3), fields.group(4));
        boolean signed = MessageDigest.isEqual(session.cookie(digest).getBytes(StandardCharsets.UTF_8),
                cookie.getBytes(StandardCharsets.UTF_8));
        return signed ? Optional.of(session) : Optional.empty();
    }

    String cookie(byte[] digest) {
        String fields = expiresAt + "." + openedAt + "." + id + "." + realm;
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(digest, ALGORITHM));
            byte[] signature = mac.doFinal((PURPOSE + fields).getBytes(StandardCharsets.UTF_8));
            return fields + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}
