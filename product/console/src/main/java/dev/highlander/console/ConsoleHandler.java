package dev.highlander.console;

import dev.highlander.console.access.Access;
import dev.highlander.console.access.Role;
import dev.highlander.console.internal.BufferedResponse;
import dev.highlander.console.internal.Caller;
import dev.highlander.console.internal.QueryParameters;
import dev.highlander.console.internal.Route;
import dev.highlander.console.internal.ServerRoutes;
import dev.highlander.console.internal.WorkloadRoutes;
import dev.highlander.console.model.LeaderControl;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a request's host and account, and whether its caller may use its {@link Route}. It then dispatches the request to the
 * metrics, an event stream, {@link WorkloadRoutes}, {@link ServerRoutes} or the {@link Router}.
 */
final class ConsoleHandler extends Handler.Abstract {
    private static final Logger log = LoggerFactory.getLogger(ConsoleHandler.class);
    static final String METRICS_CONNECTOR = "metrics";
    private static final String SESSION = "/api/session";
    /**
     * The header that every mutating request needs, against CSRF. A browser sends a custom header to another origin
     * only after a CORS preflight, which the console never approves.
     */
    static final String INTENT = "X-Highlander-Intent";
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final int MAX_BLOCKING_REQUESTS = 32;

    private final HostRule hosts;
    private final Authenticator authenticator;
    private final Router router;
    /** The routes for a caller and the author of its orders. */
    private final BiFunction<Caller, String, WorkloadRoutes> workloadRoutes;
    private final ServerRoutes servers;
    private final LeaderControl control;
    private final Map<Route, Broadcast> streams;
    private final PrometheusRegistry registry;
    private final String metricsPath;
    private final ExpositionFormats formats = ExpositionFormats.init();
    private final Semaphore blockingRequests = new Semaphore(MAX_BLOCKING_REQUESTS);

    ConsoleHandler(HostRule hosts, Access access, Router router,
            BiFunction<Caller, String, WorkloadRoutes> workloadRoutes, ServerRoutes servers, LeaderControl control,
            Map<Route, Broadcast> streams, PrometheusRegistry registry, String metricsPath) {
        // The handler never blocks, so Jetty may run it on a selector thread.
        super(InvocationType.NON_BLOCKING);
        this.hosts = hosts;
        this.authenticator = new Authenticator(access);
        this.router = router;
        this.workloadRoutes = workloadRoutes;
        this.servers = servers;
        this.control = control;
        this.streams = streams;
        this.registry = registry;
        this.metricsPath = metricsPath;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        response.getHeaders().put("X-Content-Type-Options", "nosniff").put("Referrer-Policy", "no-referrer")
                .put("Content-Security-Policy", POLICY).put("Cross-Origin-Resource-Policy", "same-origin");
        String path = Request.getPathInContext(request);
        boolean metricsOnly = METRICS_CONNECTOR.equals(request.getConnectionMetaData().getConnector().getName());
        // A page that has rebound its name to loopback has no credentials, but open metrics need none.
        boolean unprotected = !authenticator.access().isGuarded()
                || (path.equals(metricsPath) && authenticator.access().isMetricsOpen());
        if (unprotected && !hosts.accepts(Request.getServerName(request))) {
            send(request, response, callback,
                    BufferedResponse.error(403, "without a token, this console accepts only the host name localhost;"
                            + " behind a proxy, use `up --require-token` or console.operateTokenFile"));
            return true;
        }
        Route route = route(request, path, metricsOnly);
        boolean needsAccount = !authenticator.access().isGuarded() && (route == Route.SESSION || !isOpen(route));
        if (needsAccount && !AccountRule.isAdmitted(request)) {
            request.getContext().execute(() -> serveOwnAccount(request, response, callback, route, metricsOnly));
        } else {
            serve(request, response, callback, route, metricsOnly);
        }
        return true;
    }

    /** Runs in Jetty's thread pool, because the check blocks. */
    private void serveOwnAccount(Request request, Response response, Callback callback, Route route,
            boolean metricsOnly) {
        try {
            if (AccountRule.admit(request)) {
                serve(request, response, callback, route, metricsOnly);
            } else {
                send(request, response, callback, AccountRule.refusal(response));
            }
        } catch (RuntimeException e) {
            callback.failed(e); // Jetty logs it, and responds as if the handler had thrown it.
        }
    }

    private boolean isOpen(Route route) {
        return route.isOpen() || (route == Route.METRICS && authenticator.access().isMetricsOpen());
    }

    private void serve(Request request, Response response, Callback callback, Route route, boolean metricsOnly) {
        if (route == Route.SESSION) {
            Runnable respond = () -> send(request, response, callback, authenticator.session(request, response));
            if (isRead(request)) {
                respond.run();
            } else {
                runBlocking(request, response, callback, respond);
            }
            return;
        }
        String path = Request.getPathInContext(request);
        boolean open = isOpen(route);
        Caller caller = open ? null : authenticator.caller(request).orElse(null);
        if (!open && caller == null) {
            send(request, response, callback, authenticator.unauthenticated(request, response));
        } else if (caller != null && !route.allows(caller.role())) {
            send(request, response, callback, Authenticator.forbidden(caller, route.neededRole()));
        } else if (!isRead(request) && (metricsOnly || route == Route.UNKNOWN_ORDER)) {
            response.getHeaders().put(HttpHeader.ALLOW, "GET, HEAD");
            send(request, response, callback, BufferedResponse.error(405, "only GET and HEAD are served here"));
        } else if (route == Route.METRICS) {
            send(request, response, callback, metrics(request));
        } else if (metricsOnly) {
            send(request, response, callback,
                    BufferedResponse.error(404, "only " + metricsPath + " is served on this port"));
        } else if (caller == null) {
            send(request, response, callback, router.respond(route, path, Optional.empty()));
        } else {
            dispatch(request, response, callback, route, caller);
        }
    }

    private Route route(Request request, String path, boolean metricsOnly) {
        if (path.equals(SESSION) && !metricsOnly) {
            return Route.SESSION;
        }
        if (isRead(request) && path.equals(metricsPath)) {
            return Route.METRICS;
        }
        return isRead(request) && router.isPage(path) ? Route.PAGE : Route.of(isRead(request), path);
    }

    private static boolean isRead(Request request) {
        return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
    }

    /** Serves a route that the caller may use. */
    private void dispatch(Request request, Response response, Callback callback, Route route, Caller caller) {
        String path = Request.getPathInContext(request);
        String author = Authenticator.author(caller, request);
        WorkloadRoutes workloads = workloadRoutes.apply(caller, author);
        Function<QueryParameters, BufferedResponse> blocking = switch (route) {
            case RUNS -> query -> workloads.runs(path, query);
            case ARCHIVED_LOGS -> query -> workloads.logs().archive(path, query);
            case TIMELINE -> query -> workloads.timeline(path, query);
            case COPIES -> query -> workloads.copies(path, query);
            case ROLLOUT -> query -> workloads.rollout(path, query);
            case OUTAGE -> query -> workloads.outage(path, query);
            case NODE_LOSS -> workloads::nodeLoss;
            case DETAIL -> workloads.isDetail(path) ? query -> workloads.detail(path, query) : null;
            case SERVERS, STOP_BLOCKERS, DRAIN_SERVER, RESUME_SERVER, REMOVE_SERVER ->
                query -> servers.respond(route, path, query, author);
            default -> route.isWorkloadOrder() ? query -> workloads.orders().carryOut(route, path, query) : null;
        };
        Optional<BufferedResponse> malformed = route.neededRole() == Role.OPERATE
                ? checkOrder(request, response, path)
                : Optional.empty();
        boolean get = request.getMethod().equals("GET");
        if (malformed.isPresent()) {
            send(request, response, callback, malformed.get());
        } else if (blocking != null) {
            sendBlocking(request, response, callback, blocking);
        } else if (route == Route.STEP_DOWN) {
            stepDown(request, response, callback, author);
        } else if (route == Route.OVERVIEW) {
            Fields query = Request.extractQueryParameters(request);
            runBlocking(request, response, callback, () -> send(request, response, callback, router.overview(query)));
        } else if (get && streams.containsKey(route)) {
            stream(Objects.requireNonNull(streams.get(route)), request, response, callback);
        } else if (get && route == Route.LOG) {
            log(request, response, callback, workloads, path);
        } else {
            Fields query = Request.extractQueryParameters(request);
            send(request, response, callback,
                    router.respond(route, path, Optional.ofNullable(query.getValue("namespace"))));
        }
    }

    /** The error response, unless the request is a POST with the path's last word as its intent. */
    private static Optional<BufferedResponse> checkOrder(Request request, Response response, String path) {
        if (!request.getMethod().equals("POST")) {
            response.getHeaders().put(HttpHeader.ALLOW, "POST");
            return Optional.of(BufferedResponse.error(405, "only POST is served here"));
        }
        String order = path.substring(path.lastIndexOf('/') + 1);
        return order.equals(request.getHeaders().get(INTENT))
                ? Optional.empty()
                : Optional.of(BufferedResponse.error(403, "expected the header " + INTENT + ": " + order));
    }

    private void log(Request request, Response response, Callback callback, WorkloadRoutes workloads, String path) {
        QueryParameters query = new QueryParameters(Request.extractQueryParameters(request));
        runBlocking(request, response, callback, () -> {
            Optional<BufferedResponse> fault = workloads.logs().stream(path, query, response, callback);
            fault.ifPresent(result -> send(request, response, callback, result));
        });
    }

    private void sendBlocking(Request request, Response response, Callback callback,
            Function<QueryParameters, BufferedResponse> route) {
        QueryParameters query = new QueryParameters(Request.extractQueryParameters(request));
        runBlocking(request, response, callback, () -> send(request, response, callback, route.apply(query)));
    }

    /** Runs a request that may block on a virtual thread. Responds with 503 if too many are in flight. */
    private void runBlocking(Request request, Response response, Callback callback, Runnable work) {
        if (!blockingRequests.tryAcquire()) {
            response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
            send(request, response, callback,
                    BufferedResponse.error(503, "too many concurrent requests; try again later"));
            return;
        }
        Thread.ofVirtual().name("console-request").start(() -> {
            try {
                work.run();
            } catch (RuntimeException e) {
                log.error("event=errand-failed path=\"{}\"", Request.getPathInContext(request), e);
                callback.failed(e);
            } finally {
                blockingRequests.release();
            }
        });
    }

    private void stepDown(Request request, Response response, Callback callback, String author) {
        Optional<String> successor = Optional.ofNullable(Request.extractQueryParameters(request).getValue("successor"))
                .filter(name -> !name.isEmpty());
        router.stepDown(control, successor, author).thenAccept(result -> send(request, response, callback, result));
    }

    private void stream(Broadcast broadcast, Request request, Response response, Callback callback) {
        if (!broadcast.join(response, callback, authenticator.stillAuthorized(request, Role.READ))) {
            response.getHeaders().put(HttpHeader.RETRY_AFTER, "10");
            send(request, response, callback,
                    BufferedResponse.error(503,
                            "too many open event streams; close a console page or try again later"));
        }
    }

    private BufferedResponse metrics(Request request) {
        ExpositionFormatWriter writer = formats.findWriter(request.getHeaders().get(HttpHeader.ACCEPT));
        ByteArrayOutputStream out = new ByteArrayOutputStream(16_384);
        try {
            writer.write(out, registry.scrape());
            return new BufferedResponse(200, writer.getContentType(), out.toByteArray(), false);
        } catch (IOException | RuntimeException e) {
            log.error("metrics could not be collected", e);
            return BufferedResponse.error(500, "the metrics could not be collected; the log says why");
        }
    }

    private static void send(Request request, Response response, Callback callback, BufferedResponse result) {
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, result.contentType());
        if (result.cacheable()) {
            String tag = tag(result.body());
            response.getHeaders().put(HttpHeader.ETAG, tag).put(HttpHeader.CACHE_CONTROL, "no-cache");
            if (tag.equals(request.getHeaders().get(HttpHeader.IF_NONE_MATCH))) {
                response.setStatus(HttpStatus.NOT_MODIFIED_304);
                response.write(true, ByteBuffer.allocate(0), callback);
                return;
            }
        } else {
            response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
        }
        response.setStatus(result.status());
        response.getHeaders().put(HttpHeader.CONTENT_LENGTH, result.body().length);
        boolean bodiless = request.getMethod().equals("HEAD");
        response.write(true, bodiless ? ByteBuffer.allocate(0) : ByteBuffer.wrap(result.body()), callback);
    }

    private static String tag(byte[] body) {
        CRC32C sum = new CRC32C();
        sum.update(body);
        return "\"" + Long.toHexString(sum.getValue()) + "-" + body.length + "\"";
    }
}
