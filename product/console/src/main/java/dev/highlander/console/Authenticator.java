package dev.highlander.console;

import dev.highlander.console.access.Access;
import dev.highlander.console.access.Role;
import dev.highlander.console.internal.BufferedResponse;
import dev.highlander.console.internal.Caller;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates HTTP requests by bearer token, client certificate or session cookie.
 *
 * <p>The cookie is SameSite and HttpOnly. A mutating request also needs the header {@link ConsoleHandler#INTENT}.
 */
final class Authenticator {
    static final String CHALLENGE = "Bearer realm=\"highlander\"";
    private static final String COOKIE = "highlander-session";
    /** The user for whom a proxy or the CLI claims to act. It labels orders, and grants nothing. */
    private static final String FORWARDED_USER = "X-Forwarded-User";

    private final Access access;

    Authenticator(Access access) {
        this.access = access;
    }

    Access access() {
        return access;
    }

    /** Returns a check that the request's credentials are still valid, for use during a long-lived stream. */
    BooleanSupplier stillAuthorized(Request request, Role needed) {
        String authorization = authorization(request);
        String session = session(request);
        Optional<X509Certificate> certificate = certificate(request);
        return () -> access.role(authorization, session, certificate).filter(role -> role.covers(needed)).isPresent();
    }

    /** Empty if the request has no valid credentials. */
    Optional<Caller> caller(Request request) {
        return access.caller(authorization(request), session(request), certificate(request));
    }

    /** The name under which a caller's order is recorded. */
    static String author(Caller caller, Request request) {
        String label = Objects.requireNonNullElse(request.getHeaders().get(FORWARDED_USER), "");
        // Jetty reads a header as ISO 8859-1, but proxies send names in UTF-8.
        return caller.author(new String(label.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
    }

    /** The response to a caller who lacks a role. */
    static BufferedResponse forbidden(Caller caller, Role needed) {
        return BufferedResponse.error(403, "this needs the role " + needed + "; yours is " + caller.role()
                + (caller.role() == Role.RUN ? ", so " + caller.describeJobs() : ""));
    }

    /** Serves {@code /api/session}: returns the caller's role, exchanges a token for a session cookie, or signs out. */
    BufferedResponse session(Request request, Response response) {
        return switch (request.getMethod()) {
            case "GET", "HEAD" ->
                caller(request).map(this::sessionResponse).orElseGet(() -> unauthenticated(request, response));
            case "POST" -> signIn(request, response);
            case "DELETE" -> {
                cookie(request, response, "", 0);
                yield BufferedResponse.success(Map.of());
            }
            default -> {
                response.getHeaders().put(HttpHeader.ALLOW, "GET, HEAD, POST, DELETE");
                yield BufferedResponse.error(405, "only GET, POST and DELETE are served here");
            }
        };
    }

    private BufferedResponse signIn(Request request, Response response) {
        if (!"session".equals(request.getHeaders().get(ConsoleHandler.INTENT))) {
            return BufferedResponse.error(403, "expected the header " + ConsoleHandler.INTENT + ": session");
        }
        Optional<String> session = access.open(authorization(request));
        Optional<Caller> caller = access.caller(authorization(request), "", Optional.empty());
        if (session.isEmpty() || caller.isEmpty()) {
            return unauthenticated(request, response);
        }
        if (caller.get().role().covers(Role.READ)) {
            cookie(request, response, session.get(), Access.sessionSeconds());
        }
        return sessionResponse(caller.get());
    }

    private BufferedResponse sessionResponse(Caller caller) {
        if (!caller.role().covers(Role.READ)) {
            return forbidden(caller, Role.READ);
        }
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("role", caller.role().toString());
        document.put("guarded", access.isGuarded());
        return BufferedResponse.success(document);
    }

    static BufferedResponse unauthenticated(Request request, Response response) {
        response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, CHALLENGE);
        return BufferedResponse.error(401, authorization(request).isEmpty()
                ? "this console requires a token: Authorization: Bearer …"
                : "this token is not valid");
    }

    private static String authorization(Request request) {
        String header = request.getHeaders().get(HttpHeader.AUTHORIZATION);
        return header == null ? "" : header;
    }

    private static String session(Request request) {
        return Request.getCookies(request).stream().filter(cookie -> cookie.getName().equals(COOKIE))
                .map(HttpCookie::getValue).findFirst().orElse("");
    }

    /** The client certificate, which the TLS handshake has verified. */
    private static Optional<X509Certificate> certificate(Request request) {
        EndPoint.SslSessionData secure = secure(request);
        X509Certificate[] chain = secure == null ? null : secure.peerCertificates();
        return chain == null || chain.length == 0 ? Optional.empty() : Optional.of(chain[0]);
    }

    private static EndPoint.@Nullable SslSessionData secure(Request request) {
        return request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData();
    }

    private static void cookie(Request request, Response response, String value, long seconds) {
        // A client that forges a proxy's header only restricts its own cookie.
        boolean https = secure(request) != null
                || "https".equalsIgnoreCase(request.getHeaders().get(HttpHeader.X_FORWARDED_PROTO));
        response.getHeaders().add(HttpHeader.SET_COOKIE, COOKIE + "=" + value + "; Path=/; Max-Age=" + seconds
                + "; HttpOnly; SameSite=Strict" + (https ? "; Secure" : ""));
    }
}
