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
    private static final String COOKIE_PREFIX = "highlander-session-";
    /** The user for whom a proxy or the CLI claims to act. It labels orders, and grants nothing. */
    private static final String FORWARDED_USER = "X-Forwarded-User";
    /** Tells the page that a sign-in would help, although the status is not 401. */
    private static final String SESSION_STATE = "X-Highlander-Session";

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

    /** Serves {@code /api/session}: returns the caller's role, exchanges a token for a session cookie, or signs out. The last two may block. */
    BufferedResponse session(Request request, Response response) {
        return switch (request.getMethod()) {
            case "GET", "HEAD" -> caller(request).map(caller -> sessionResponse(request, caller, usesSession(request)))
                    .orElseGet(() -> unauthenticated(request, response));
            case "POST" -> signIn(request, response);
            case "DELETE" -> signOut(request, response);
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
        return sessionResponse(request, caller.get(), true);
    }

    /** After a failure the browser keeps its cookie, so that it can try again. */
    private BufferedResponse signOut(Request request, Response response) {
        if (!access.close(session(request))) {
            return BufferedResponse.error(503, "the sign-out could not be recorded, so other servers may still accept"
                    + " this session; this server has ended it, and keeps trying until it stops");
        }
        cookie(request, response, "", 0);
        return BufferedResponse.success(Map.of());
    }

    /** Whether nothing but its cookie admits a request, so that a sign-out would end its access. */
    private boolean usesSession(Request request) {
        return access.caller(authorization(request), "", certificate(request)).isEmpty();
    }

    private BufferedResponse sessionResponse(Request request, Caller caller, boolean canSignOut) {
        if (!caller.role().covers(Role.READ)) {
            return forbidden(caller, Role.READ);
        }
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("role", caller.role().toString());
        document.put("guarded", access.isGuarded());
        document.put("name", author(caller, request));
        document.put("canSignOut", canSignOut);
        return BufferedResponse.success(document);
    }

    BufferedResponse unauthenticated(Request request, Response response) {
        if (authorization(request).isEmpty() && access.cannotCheck(session(request))) {
            response.getHeaders().put(SESSION_STATE, "unknown");
            return BufferedResponse.error(503, "this server cannot check whether your session has been signed out,"
                    + " because it cannot reach its store; sign in again to use it meanwhile");
        }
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
        return Request.getCookies(request).stream().filter(cookie -> cookie.getName().equals(cookieName(request)))
                .map(HttpCookie::getValue).findFirst().orElse("");
    }

    /** A browser shares its cookies among all ports of a host, so the name has the port that the browser uses. */
    private static String cookieName(Request request) {
        return COOKIE_PREFIX + Request.getServerPort(request);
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
        Response.addCookie(response, HttpCookie.build(cookieName(request), value).path("/").maxAge(seconds)
                .httpOnly(true).sameSite(HttpCookie.SameSite.STRICT).secure(https).build());
    }
}
