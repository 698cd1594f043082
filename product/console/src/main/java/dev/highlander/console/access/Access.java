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

/** Maps a token, a session or a client certificate to a role. Thread-safe. */
public final class Access {
    /** Grants every role without authentication. Only for a console on loopback. */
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
        // The highest role is checked first.
        this.tokens = tokens.stream().sorted((one, other) -> other.role().compareTo(one.role())).toList();
        this.openMetrics = openMetrics;
        this.sessions = new Sessions(clock);
    }

    /**
     * Requires one of these tokens, or a client certificate that the TLS handshake has verified.
     *
     * @param openMetrics whether the metrics need no authentication
     * @param clock the wall clock, for the expiry of sessions
     */
    public static Access by(List<TokenFile> tokens, boolean openMetrics, InstantSource clock) {
        return new Access(true, tokens, openMetrics, clock);
    }

    /** Whether authentication is required. */
    public boolean isGuarded() {
        return guarded;
    }

    /** Whether the metrics need no authentication. */
    public boolean isMetricsOpen() {
        return !guarded || openMetrics;
    }

    /**
     * The role that these credentials grant.
     *
     * @param authorization the header of that name; empty if there is none
     * @param session a session from {@link #open}; empty if there is none
     * @param certificate the verified client certificate, if any
     * @return empty if no credential is valid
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
                        file -> file.digests().stream().anyMatch(digest -> sessions.isValid(session, digest)))
                        .map(TokenFile::role).findFirst();
    }

    /** Creates a session for the bearer token in an Authorization header; empty without a valid token. */
    public Optional<String> open(String authorization) {
        return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                && role(authorization, "", Optional.empty()).isPresent()
                        ? Optional.of(sessions.open(
                                TokenFile.digest(authorization.substring(BEARER.length()).strip())))
                        : Optional.empty();
    }

    /** The lifetime of a session, in seconds. */
    public static long sessionSeconds() {
        return Sessions.LIFETIME.toSeconds();
    }

    private static boolean knows(TokenFile file, byte[] digest) {
        boolean known = false;
        for (byte[] each : file.digests()) {
            // Compares all of them, so that the timing does not reveal which one matches.
            known |= MessageDigest.isEqual(each, digest);
        }
        return known;
    }

    /**
     * The role in the subject's organisation, where Kubernetes also has groups: {@code O=highlander:read} or
     * {@code O=highlander:operate}.
     */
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
