package dev.highlander.console.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Stateless browser sessions. A session is its expiry time, signed with the digest of its token, so the browser need
 * not keep the token.
 *
 * <p>It therefore survives a restart, is valid at every controller with the same tokens, and ends when its token is
 * removed.
 */
final class Sessions {
    static final Duration LIFETIME = Duration.ofHours(12);

    private static final String ALGORITHM = "HmacSHA256";
    /** Separates these signatures from any other use of the token. */
    private static final String PURPOSE = "highlander-console-session:";
    private static final int LONGEST = 100;

    private final InstantSource clock;

    Sessions(InstantSource clock) {
        this.clock = clock;
    }

    String open(byte[] digest) {
        String until = Long.toString(clock.instant().plus(LIFETIME).getEpochSecond());
        return until + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(sign(digest, until));
    }

    /** Whether a session was issued for the token with this digest, and has not expired. */
    boolean isValid(String session, byte[] digest) {
        int dot = session.indexOf('.');
        if (dot < 1 || session.length() > LONGEST) {
            return false;
        }
        String until = session.substring(0, dot);
        String signature = Base64.getUrlEncoder().withoutPadding().encodeToString(sign(digest, until));
        // The expiry is parsed only after the signature has been verified.
        return MessageDigest.isEqual(signature.getBytes(StandardCharsets.US_ASCII),
                session.substring(dot + 1).getBytes(StandardCharsets.UTF_8))
                && clock.instant().isBefore(Instant.ofEpochSecond(Long.parseLong(until)));
    }

    private static byte[] sign(byte[] digest, String until) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(digest, ALGORITHM));
            return mac.doFinal((PURPOSE + until).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}
