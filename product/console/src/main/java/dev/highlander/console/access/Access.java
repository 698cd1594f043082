package dev.highlander.console.access;

import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells who may do what, by what they show. Thread-safe. */
public final class Access {
    /** Whoever reaches the console may do everything: only for one that listens on loopback. */
    public static final Access EVERYBODY = new Access(false, List.of(), false, InstantSource.system());

    private static final Logger log = LoggerFactory.getLogger(Access.class);
    private static final String GROUP = "highlander:";
    private static final String BEARER = "Bearer ";

    private final boolean guarded;
    private final List<TokenFile> tokens;
    private final boolean openMetrics;
    private final Sessions sessions;

    private Access(boolean guarded, List<TokenFile> tokens, boolean openMetrics, InstantSource clock) {
        this.guarded = guarded;
        // What may do more is asked first.
        this.tokens = tokens.stream().sorted((one, other) -> other.role().compareTo(one.role())).toList();
        this.openMetrics = openMetrics;
        this.sessions = new Sessions(clock);
    }

    /**
     * Lets in who shows one of these tokens, or a certificate that the console's TLS has verified.
     *
     * @param openMetrics whether everybody may read the metrics
     * @param clock the time of day, by which browsers' sessions end
     */
    public static Access by(List<TokenFile> tokens, boolean openMetrics, InstantSource clock) {
        return new Access(true, tokens, openMetrics, clock);
    }

    /** Whether anybody has to show anything. */
    public boolean isGuarded() {
        return guarded;
    }

    /** Whether everybody may read the metrics. */
    public boolean isMetricsOpen() {
        return !guarded || openMetrics;
    }

    /**
     * What somebody may do.
     *
     * @param authorization the header of that name; empty if there is none
     * @param session what {@link #open} has given; empty if there is none
     * @param certificate the verified one that was shown, if one was
     * @return nothing if they may not come in
     */
    public Optional<Role> role(String authorization, String session, Optional<X509Certificate> certificate) {
        if (!guarded) {
            return Optional.of(Role.OPERATE);
        }
        Optional<Role> shown = certificate.flatMap(Access::role);
        if (shown.isPresent()) {
            return shown;
        }
        if (authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            byte[] digest = TokenFile.digest(authorization.substring(BEARER.length()).strip());
            return tokens.stream().filter(file -> knows(file, digest)).map(TokenFile::role).findFirst();
        }
        return session.isEmpty()
                ? Optional.empty()
                : tokens.stream().filter(
                        file -> file.digests().stream().anyMatch(digest -> sessions.isGood(session, digest)))
                        .map(TokenFile::role).findFirst();
    }

    /** What a browser may show from now on in place of the token in a header that was found good; nothing without one. */
    public Optional<String> open(String authorization) {
        return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                && role(authorization, "", Optional.empty()).isPresent()
                        ? Optional.of(sessions.open(
                                TokenFile.digest(authorization.substring(BEARER.length()).strip())))
                        : Optional.empty();
    }

    /** For how long a browser need not show its token again, in seconds. */
    public static long sessionSeconds() {
        return Sessions.LIFE.toSeconds();
    }

    private static boolean knows(TokenFile file, byte[] digest) {
        boolean known = false;
        for (byte[] each : file.digests()) {
            // All are compared, whichever fits.
            known |= MessageDigest.isEqual(each, digest);
        }
        return known;
    }

    /** By its subject's organisation, as Kubernetes takes groups from there: {@code O=highlander:read} or {@code O=highlander:operate}. */
    private static Optional<Role> role(X509Certificate certificate) {
        try {
            List<String> groups = new LdapName(certificate.getSubjectX500Principal().getName()).getRdns().stream()
                    .filter(part -> part.getType().equalsIgnoreCase("O")).map(part -> String.valueOf(part.getValue()))
                    .toList();
            return List.of(Role.OPERATE, Role.READ).stream().filter(role -> groups.contains(GROUP + role))
                    .findFirst();
        } catch (InvalidNameException e) {
            log.debug("event=subject-not-read", e);
            return Optional.empty();
        }
    }
}
