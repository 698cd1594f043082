package dev.highlander.console.access;

import dev.highlander.console.internal.Caller;
import dev.highlander.tls.SubjectName;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps a token, a session or a client certificate to a user and a role. Thread-safe. */
public final class Access {
    /** Has no credentials. Only for a console on loopback, which then grants every role to root and to its own account. */
    public static final Access OWN_ACCOUNT = new Access(false, List.of(), false, InstantSource.system(), null);

    private static final Logger log = LoggerFactory.getLogger(Access.class);
    private static final String GROUP = "highlander:";
    private static final String BEARER = "Bearer ";
    /** How long a sign-in or a sign-out waits for the store. */
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);

    private final boolean guarded;
    private final Credentials credentials;
    private final boolean openMetrics;
    private final Sessions sessions;

    private Access(boolean guarded, List<CredentialFile> files, boolean openMetrics, InstantSource clock,
            @Nullable SignOutStore signOuts) {
        this.guarded = guarded;
        this.openMetrics = openMetrics;
        this.sessions = new Sessions(clock, signOuts);
        this.credentials = new Credentials(files, clock, sessions);
    }

    /**
     * Requires one of these tokens, or a client certificate that the TLS handshake has verified.
     *
     * @param users the users file, if there is one
     * @param openMetrics whether the metrics need no authentication
     * @param signOuts shares sessions with other consoles and later processes; without it, they end with this object
     * @param clock the wall clock, for the expiry of sessions
     * @throws IOException if the users file cannot be read; the message says what to do
     */
    public static Access by(List<TokenFile> tokens, Optional<Path> users, boolean openMetrics,
            @Nullable SignOutStore signOuts, InstantSource clock) throws IOException {
        List<CredentialFile> files = new ArrayList<>();
        // First, so that a token which has moved there from a token file gets its user's name.
        if (users.isPresent()) {
            files.add(UsersFile.open(users.get()));
        }
        tokens.forEach(file -> files.add(file.lines()));
        return new Access(true, files, openMetrics, clock, signOuts);
    }

    /** Notices changed files, and exchanges sign-outs with the store. Call it every few seconds. It blocks, and throws what the store throws. */
    public void sync() {
        Collection<Credential> _ = credentials.current();
        sessions.sync();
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
        if (isBearer(authorization)) {
            return findToken(authorization).map(Credential::caller);
        }
        // Sessions are for the pages, which the role run cannot use.
        return findSession(session, Sessions.State.VALID).map(Credential::caller)
                .filter(caller -> caller.role().covers(Role.READ));
    }

    /** Whether a session is refused only because this console cannot read the sign-outs. */
    public boolean cannotCheck(String session) {
        return findSession(session, Sessions.State.UNKNOWN).isPresent();
    }

    /** Creates a session for the bearer token in an Authorization header; empty without a valid token. It may block. */
    public Optional<String> open(String authorization) {
        Optional<Credential> credential = isBearer(authorization) ? findToken(authorization) : Optional.empty();
        if (credential.isPresent() && !sessions.isCurrent() && !syncInTime()) {
            log.info("event=local-session; it is valid only at this process");
        }
        return credential.map(sessions::open);
    }

    /**
     * Ends a session, and waits until that is recorded.
     *
     * @return false if other consoles may still accept it. {@link #sync} then records it when it can
     */
    public boolean close(String cookie) {
        for (Credential credential : credentials.current()) {
            Optional<Session> session = Session.verify(cookie, credential.digest());
            if (session.isPresent()) {
                sessions.end(session.get());
                return sessions.isOwn(session.get()) || syncInTime();
            }
        }
        return true;
    }

    /** The lifetime of a session, in seconds. */
    public static long sessionSeconds() {
        return Sessions.LIFETIME.toSeconds();
    }

    private boolean syncInTime() {
        FutureTask<Boolean> sync = new FutureTask<>(sessions::sync, true);
        Thread.ofVirtual().name("console-sign-outs").start(sync);
        try {
            return sync.get(STORE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.warn("event=sign-outs-not-stored error=\"{}\"", e.toString());
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean isBearer(String authorization) {
        return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length());
    }

    private Optional<Credential> findToken(String authorization) {
        byte[] digest = TokenFile.digest(authorization.substring(BEARER.length()).strip());
        return find(credential -> MessageDigest.isEqual(credential.digest(), digest));
    }

    private Optional<Credential> findSession(String cookie, Sessions.State state) {
        return find(credential -> Session.verify(cookie, credential.digest())
                .filter(session -> sessions.check(session, credential) == state).isPresent());
    }

    /** Tests all credentials, so that the timing does not reveal which one matches. */
    private Optional<Credential> find(Predicate<Credential> matches) {
        Credential found = null;
        for (Credential credential : credentials.current()) {
            if (matches.test(credential)) {
                found = credential;
            }
        }
        return Optional.ofNullable(found);
    }

    /**
     * The name is the subject's common name. The role is in its organisation, where Kubernetes also has groups:
     * {@code O=highlander:read} or {@code O=highlander:operate}.
     */
    private static Optional<Caller> caller(X509Certificate certificate) {
        SubjectName subject;
        try {
            subject = SubjectName.of(certificate.getSubjectX500Principal());
        } catch (IllegalArgumentException e) {
            log.debug("event=subject-not-read", e);
            return Optional.empty();
        }
        for (Role role : List.of(Role.OPERATE, Role.READ)) {
            if (subject.groups().contains(GROUP + role)) {
                String name = subject.user().isEmpty() ? "client certificate" : subject.user();
                return Optional.of(new Caller(name, role, List.of()));
            }
        }
        return Optional.empty();
    }
}
