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
 * What a browser is given for a token, so that it need not keep the token: the time until which it is good, signed with the token's digest.
 *
 * <p>Nothing is remembered here. So a session outlives a restart, is good at every controller with the same tokens, and ends when its token
 * does.
 */
final class Sessions {
    static final Duration LIFE = Duration.ofHours(12);

    private static final String ALGORITHM = "HmacSHA256";
    /** No other text that is ever signed with a token begins so. */
    private static final String PURPOSE = "highlander-console-session:";
    private static final int LONGEST = 100;

    private final InstantSource clock;

    Sessions(InstantSource clock) {
        this.clock = clock;
    }

    String open(byte[] digest) {
        String until = Long.toString(clock.instant().plus(LIFE).getEpochSecond());
        return until + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(sign(digest, until));
    }

    /** Whether a session was given for the token with that digest, and is still good. */
    boolean isGood(String session, byte[] digest) {
        int dot = session.indexOf('.');
        if (dot < 1 || session.length() > LONGEST) {
            return false;
        }
        String until = session.substring(0, dot);
        String signature = Base64.getUrlEncoder().withoutPadding().encodeToString(sign(digest, until));
        // The number is read only once it is known to be ours.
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
