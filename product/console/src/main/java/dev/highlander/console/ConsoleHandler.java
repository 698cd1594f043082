package dev.highlander.console;

import dev.highlander.console.access.Access;
import dev.highlander.console.access.Role;
import dev.highlander.console.internal.BufferedResponse;
import dev.highlander.console.internal.QueryParameters;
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
import java.util.Set;
import java.util.concurrent.Semaphore;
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
 * Checks a request's host and authorization, and dispatches it to the metrics, an event stream, {@link WorkloadRoutes}
 * or the {@link Router}.
 */
final class ConsoleHandler extends Handler.Abstract {
    private static final Logger log = LoggerFactory.getLogger(ConsoleHandler.class);
    static final String METRICS_CONNECTOR = "metrics";
    static final String STREAM = "/api/events-stream";
    static final String SHARDS = "/api/shards-stream";
    static final String STEP_DOWN = "/api/step-down";
    static final String SESSION = "/api/session";
    private static final Set<String> PROBES = Set.of("/healthz", "/health", "/readyz");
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
    private final WorkloadRoutes workloads;
    private final ServerRoutes servers;
    private final LeaderControl control;
    private final Map<String, Broadcast> streams;
    private final PrometheusRegistry registry;
    private final String metricsPath;
    private final ExpositionFormats formats = ExpositionFormats.init();
    private final Semaphore blockingRequests = new Semaphore(MAX_BLOCKING_REQUESTS);

    ConsoleHandler(HostRule hosts, Access access, Router router, WorkloadRoutes workloads, ServerRoutes servers,
            LeaderControl control,
            Map<String, Broadcast> streams, PrometheusRegistry registry, String metricsPath) {
        // The handler never blocks, so Jetty may run it on a selector thread.
        super(InvocationType.NON_BLOCKING);
        this.hosts = hosts;
        this.authenticator = new Authenticator(access);
        this.router = router;
        this.workloads = workloads;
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
        if (path.equals(SESSION) && !metricsOnly) {
            send(request, response, callback, authenticator.session(request, response));
            return true;
        }
        Optional<BufferedResponse> refusal = requiredRole(request, path)
                .flatMap(role -> authenticator.refusal(request, response, role));
        if (refusal.isPresent()) {
            send(request, response, callback, refusal.get());
        } else if (path.equals(STEP_DOWN) && !metricsOnly) {
            stepDown(request, response, callback);
        } else if (!isRead(request) && !metricsOnly && WorkloadRoutes.isOrder(path)) {
            order(request, response, callback, WorkloadRoutes.order(path), query -> workloads.carryOut(path, query));
        } else if (!metricsOnly && ServerRoutes.isOrder(path)) {
            order(request, response, callback, path.substring(path.lastIndexOf('/') + 1),
                    query -> servers.respond(path, query));
        } else if (!isRead(request)) {
            response.getHeaders().put(HttpHeader.ALLOW, "GET, HEAD");
            send(request, response, callback, BufferedResponse.error(405, "only GET and HEAD are served here"));
        } else if (path.equals(metricsPath)) {
            send(request, response, callback, metrics(request));
        } else if (metricsOnly) {
            send(request, response, callback,
                    BufferedResponse.error(404, "only " + metricsPath + " is served on this port"));
        } else if (path.equals(Overview.PATH)) {
            Fields query = Request.extractQueryParameters(request);
            runBlocking(request, response, callback, () -> send(request, response, callback, router.overview(query)));
        } else if (streams.containsKey(path) && request.getMethod().equals("GET")) {
            stream(Objects.requireNonNull(streams.get(path)), request, response, callback);
        } else if (request.getMethod().equals("GET") && WorkloadRoutes.isLog(path)) {
            log(request, response, callback, path);
        } else if (WorkloadRoutes.isArchive(path)) {
            sendBlocking(request, response, callback, query -> workloads.archive(path, query));
        } else if (WorkloadRoutes.isRuns(path)) {
            sendBlocking(request, response, callback, query -> workloads.runs(path, query));
        } else if (WorkloadRoutes.isTimeline(path)) {
            sendBlocking(request, response, callback, query -> workloads.timeline(path, query));
        } else if (WorkloadRoutes.isRollout(path)) {
            sendBlocking(request, response, callback, query -> workloads.rollout(path, query));
        } else if (WorkloadRoutes.isOutage(path)) {
            sendBlocking(request, response, callback, query -> workloads.outage(path, query));
        } else if (path.equals("/api/node-loss")) {
            sendBlocking(request, response, callback, query -> workloads.nodeLoss(query));
        } else if (ServerRoutes.isQuery(path)) {
            sendBlocking(request, response, callback, query -> servers.respond(path, query));
        } else if (workloads.isDetail(path)) {
            sendBlocking(request, response, callback, query -> workloads.detail(path, query));
        } else {
            Fields query = Request.extractQueryParameters(request);
            send(request, response, callback, router.respond(path, Optional.ofNullable(query.getValue("namespace"))));
        }
        return true;
    }

    private static boolean isRead(Request request) {
        return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
    }

    /** The role that a request needs; empty for health probes, static files and open metrics. */
    private Optional<Role> requiredRole(Request request, String path) {
        if (!isRead(request)) {
            return Optional.of(Role.OPERATE);
        }
        boolean open = PROBES.contains(path) || router.isPage(path)
                || (path.equals(metricsPath) && authenticator.access().isMetricsOpen());
        return open ? Optional.empty() : Optional.of(Role.READ);
    }

    private void order(Request request, Response response, Callback callback, String order,
            Function<QueryParameters, BufferedResponse> route) {
        if (!request.getMethod().equals("POST")) {
            response.getHeaders().put(HttpHeader.ALLOW, "POST");
            send(request, response, callback, BufferedResponse.error(405, "only POST is served here"));
        } else if (!order.equals(request.getHeaders().get(INTENT))) {
            send(request, response, callback,
                    BufferedResponse.error(403, "expected the header " + INTENT + ": " + order));
        } else {
            sendBlocking(request, response, callback, route);
        }
    }

    private void log(Request request, Response response, Callback callback, String path) {
        QueryParameters query = new QueryParameters(Request.extractQueryParameters(request));
        runBlocking(request, response, callback, () -> {
            Optional<BufferedResponse> fault = workloads.log(path, query, response, callback);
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

    private void stepDown(Request request, Response response, Callback callback) {
        if (!request.getMethod().equals("POST")) {
            response.getHeaders().put(HttpHeader.ALLOW, "POST");
            send(request, response, callback, BufferedResponse.error(405, "only POST is served here"));
        } else if (!"step-down".equals(request.getHeaders().get(INTENT))) {
            send(request, response, callback,
                    BufferedResponse.error(403, "expected the header " + INTENT + ": step-down"));
        } else {
            Optional<String> successor = Optional
                    .ofNullable(Request.extractQueryParameters(request).getValue("successor"))
                    .filter(name -> !name.isEmpty());
            router.stepDown(control, successor).thenAccept(result -> send(request, response, callback, result));
        }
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
