package dev.highlander.controlplane.apiserver.identity;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.io.Hashes;
import dev.highlander.tls.SubjectName;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates requests. In order, it uses an in-process caller's identity, a client certificate (CN is the user, and
 * each O a group), or a bearer token. A request without credentials is anonymous, and invalid credentials are rejected.
 */
public final class Authenticator {
    private static final Logger log = LoggerFactory.getLogger(Authenticator.class);

    private static final String BEARER = "bearer ";

    /** The certificate cache is cleared at this size. Certificate clients are few and long-lived. */
    private static final int MAX_CACHED = 1024;

    private final Tokens tokens;
    /** Caches the user of each certificate. The transport has already verified it. */
    private final Map<X509Certificate, User> subjects = new ConcurrentHashMap<>();

    public Authenticator(Tokens tokens) {
        this.tokens = tokens;
    }

    /** Authenticates bearer tokens. */
    @FunctionalInterface
    public interface Tokens {
        /** Rejects every token. */
        Tokens NONE = _ -> null;

        /** The user, or null if the token is not valid. */
        @Nullable
        User user(String token);
    }

    /**
     * Returns the request's user.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 401 for an invalid token or certificate
     */
    public User authenticate(Exchange exchange) {
        Exchange.Peer peer = exchange.peer();
        if (peer.user() != null) {
            return authenticated(peer.user().name(), peer.user().groups(), Map.of());
        }
        if (peer.certificate() != null) {
            return cachedSubject(peer.certificate());
        }
        String authorization = exchange.header("Authorization");
        if (authorization != null && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            User user = tokens.user(authorization.substring(BEARER.length()).trim());
            if (user == null) {
                throw ApiStatus.unauthorized();
            }
            return user;
        }
        if (exchange.certificateProblem() != null) {
            log.info("event=certificate-refused address={} problem=\"{}\"", peer.address(),
                    exchange.certificateProblem());
            throw ApiStatus.unauthorized();
        }
        return User.ANONYMOUS;
    }

    private User cachedSubject(X509Certificate certificate) {
        User known = subjects.get(certificate);
        if (known == null) {
            known = subject(certificate);
            if (subjects.size() >= MAX_CACHED) {
                subjects.clear();
            }
            subjects.put(certificate, known);
        }
        return known;
    }

    /**
     * The user that a certificate names, whether it is valid or not.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 401 if it names none
     */
    public static User subject(X509Certificate certificate) {
        SubjectName name;
        try {
            name = SubjectName.of(certificate.getSubjectX500Principal());
        } catch (IllegalArgumentException e) {
            log.info("event=certificate-refused problem=\"{}\"", e.getMessage());
            throw ApiStatus.unauthorized();
        }
        if (name.user().isEmpty()) {
            throw ApiStatus.unauthorized();
        }
        return authenticated(name.user(), name.groups(),
                Map.of(User.CREDENTIAL_ID, List.of("X509SHA256=" + fingerprint(certificate))));
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(Hashes.sha256(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encode a certificate that came encoded", e);
        }
    }

    private static User authenticated(String name, List<String> groups, Map<String, List<String>> extra) {
        List<String> all = new ArrayList<>(groups);
        if (!all.contains(User.AUTHENTICATED) && !all.contains(User.UNAUTHENTICATED)
                && !name.equals(User.ANONYMOUS.name())) {
            all.add(User.AUTHENTICATED);
        }
        return new User(name, "", all, extra);
    }
}
