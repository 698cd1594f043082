package dev.highlander.console.access;

import dev.highlander.console.internal.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps a token, a session or a client certificate to a user and a role. Thread-safe. */
public final class Access {
    /** Has no credentials. Only for a console on loopback, which then grants every role to root and to its own account. */
    public static final Access OWN_ACCOUNT = new Access(false, List.of(), false, new Sessions(InstantSource.system()));

    private static final Logger log = LoggerFactory.getLogger(Access.class);
    private static final String GROUP = "highlander:";
    private static final String BEARER = "Bearer ";

    private final boolean guarded;
    private final List<Supplier<List<Credential>>> files;
    private final Credentials credentials;
    private final boolean openMetrics;
    private final Sessions sessions;

    private Access(boolean guarded, List<Supplier<List<Credential>>> files, boolean openMetrics, Sessions sessions) {
        this.guarded = guarded;
        this.files = files;
        this.credentials = new Credentials(files);
        this.openMetrics = openMetrics;
        this.sessions = sessions;
    }

    /**
     * Requires one of these tokens, or a client certificate that the TLS handshake has verified.
     *
     * @param openMetrics whether the metrics need no authentication
     * @param clock the wall clock, for the expiry of sessions
     */
    public static Access by(List<TokenFile> tokens, boolean openMetrics, InstantSource clock) {
        return new Access(true, tokens.stream().<Supplier<List<Credential>>>map(file -> file::credentials).toList(),
                openMetrics, new Sessions(clock));
    }

    /**
     * Requires authentication, and also accepts the users in a file, which is reloaded when it changes.
     *
     * @throws IOException if the file cannot be read; the message says what to do
     */
    public Access withUsers(Path file) throws IOException {
        List<Supplier<List<Credential>>> all = new ArrayList<>(files);
        // First, so that a token which has moved here from a token file gets its user's name.
        all.addFirst(new UsersFile(file)::credentials);
        return new Access(true, all, openMetrics, sessions);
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
        return caller(authorization, session, certificate).map(Caller::role);
    }

    /** The same with the user's name and jobs. The result's type is no API. */
    public Optional<Caller> caller(String authorization, String session, Optional<X509Certificate> certificate) {
        if (!guarded) {
            return Optional.of(Caller.ANONYMOUS);
        }
        Optional<Caller> shown = certificate.flatMap(Access::caller);
        if (shown.isPresent()) {
            return shown;
        }
        if (authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            byte[] digest = TokenFile.digest(authorization.substring(BEARER.length()).strip());
            return find(credential -> MessageDigest.isEqual(credential.digest(), digest));
        }
        if (session.isEmpty()) {
            return Optional.empty();
        }
        // Sessions are for the pages, which the role run cannot use.
        return find(credential -> sessions.isValid(session, credential.digest()))
                .filter(caller -> caller.role().covers(Role.READ));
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

    /** Tests all credentials, so that the timing does not reveal which one matches. */
    private Optional<Caller> find(Predicate<Credential> matches) {
        Caller found = null;
        for (Credential credential : credentials.current()) {
            if (matches.test(credential)) {
                found = credential.caller();
            }
        }
        return Optional.ofNullable(found);
    }

    /**
     * The name is the subject's common name. The role is in its organisation, where Kubernetes also has groups:
     * {@code O=highlander:read} or {@code O=highlander:operate}.
     */
    private static Optional<Caller> caller(X509Certificate certificate) {
        LdapName subject;
        try {
            subject = new LdapName(certificate.getSubjectX500Principal().getName());
        } catch (InvalidNameException e) {
            log.debug("event=subject-not-read", e);
            return Optional.empty();
        }
        List<String> names = values(subject, "CN");
        for (Role role : List.of(Role.OPERATE, Role.READ)) {
            if (values(subject, "O").contains(GROUP + role)) {
                return Optional
                        .of(new Caller(names.isEmpty() ? "client certificate" : names.getLast(), role, List.of()));
            }
        }
        return Optional.empty();
    }

    private static List<String> values(LdapName subject, String type) {
        return subject.getRdns().stream().filter(part -> part.getType().equalsIgnoreCase(type))
                .map(part -> String.valueOf(part.getValue())).toList();
    }
}
