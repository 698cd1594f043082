package dev.highlander.console;

import dev.highlander.console.internal.BufferedResponse;
import dev.highlander.console.internal.ControllerWorkloads;
import dev.highlander.console.internal.OrderLog;
import dev.highlander.console.internal.Route;
import dev.highlander.console.internal.StatusDocuments;
import dev.highlander.console.model.LeaderControl;
import dev.highlander.console.model.Readiness;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.StatusSource;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.eclipse.jetty.util.Fields;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes the requests that are served from memory. Metrics and event streams are served by {@link ConsoleHandler}. */
final class Router {
    private static final Logger log = LoggerFactory.getLogger(Router.class);
    private static final Pattern NAME = Pattern
            .compile("[a-z0-9]([-a-z0-9.]*[a-z0-9])?(/[a-z0-9]([-a-z0-9.]*[a-z0-9])?)?");
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?");
    private static final String WORKLOAD = "/api/workloads/";

    private final StatusSource source;
    private final StatusDocuments documents;
    private final Dashboard dashboard;
    private final Overview overview;
    private final Page page = new Page();

    Router(StatusSource source, InstantSource clock) {
        this.source = source;
        this.documents = new StatusDocuments(source, clock);
        this.dashboard = new Dashboard(source, clock);
        this.overview = new Overview(source, clock);
    }

    /**
     * The response to a GET.
     *
     * @param path the decoded path
     * @param namespace the query's {@code namespace}, which distinguishes workloads of the same name
     */
    BufferedResponse respond(Route route, String path, Optional<String> namespace) {
        try {
            return switch (route) {
                case HEALTH -> BufferedResponse.text(200, "OK");
                case READINESS -> readiness();
                case PLAIN_STATUS -> BufferedResponse.json(documents.status());
                case STATUS -> BufferedResponse.success(documents.status());
                case DEBUG_STATUS -> BufferedResponse.json(documents.debug());
                case SUMMARY -> BufferedResponse.success(dashboard.summary());
                case WORKLOADS -> BufferedResponse.success(documents.workloads());
                case WORKLOAD_NAMES ->
                    BufferedResponse.success(StatusDocuments.names(new ControllerWorkloads(source)));
                case PODS -> BufferedResponse.success(documents.pods());
                case STORE -> BufferedResponse.success(documents.store());
                case SHARDS -> BufferedResponse.success(source.shards());
                case CONTROLLERS -> BufferedResponse.success(source.controllers());
                case EVENTS -> BufferedResponse.success(source.events());
                case HISTORY -> BufferedResponse.success(documents.history());
                case RAFT -> source.raft().map(BufferedResponse::success)
                        .orElseGet(() -> BufferedResponse.error(404, "this controller does not use Raft"));
                case WORKLOAD, DETAIL -> workload(path.substring(WORKLOAD.length()), namespace);
                default -> file(path);
            };
        } catch (RuntimeException e) {
            log.error("path={} failed", path, e);
            return BufferedResponse.error(500, "the status could not be read; the log says why");
        }
    }

    /**
     * Makes the leader step down. Responds with 200 once it has released its lease, and with 409 if this controller is
     * not the leader or the successor cannot lead.
     *
     * @param successor the preferred next leader; empty for any
     */
    CompletionStage<BufferedResponse> stepDown(LeaderControl control, Optional<String> successor, String author) {
        if (successor.isPresent() && !ID.matcher(successor.get()).matches()) {
            return CompletableFuture.completedFuture(
                    BufferedResponse.error(400, "successor: expected the id of a controller, such as node-b"));
        }
        String self = source.controller().id();
        return control.stepDown(successor).handle((led, failure) -> {
            Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                    ? failure.getCause()
                    : failure;
            if (cause instanceof RefusedException) {
                return BufferedResponse.error(409, String.valueOf(cause.getMessage()));
            }
            if (failure != null) {
                log.error("event=step-down-failed", failure);
                return BufferedResponse.error(500, "leadership could not be handed over; the log says why");
            }
            if (led) {
                OrderLog.write(Route.STEP_DOWN, "controller", self, author, "it has stepped down");
                return BufferedResponse.success(Map.of("steppedDown", self));
            }
            String leader = source.controller().leadership().currentLeader();
            return BufferedResponse.error(409, self + " does not lead; "
                    + (leader.isEmpty() || leader.equals(self) ? "nobody is known to" : leader + " does"));
        });
    }

    BufferedResponse overview(Fields query) {
        return overview.respond(query);
    }

    /** Whether a path is a file of the dashboard. */
    boolean isPage(String path) {
        return page.file(path).isPresent();
    }

    private BufferedResponse readiness() {
        Readiness readiness = source.readiness();
        return readiness.ready()
                ? BufferedResponse.text(200, "OK")
                : BufferedResponse.text(503, "not ready - " + readiness.reason());
    }

    private BufferedResponse workload(String name, Optional<String> namespace) {
        if (!NAME.matcher(name).matches() || name.length() > 320) {
            return BufferedResponse.error(400,
                    "expected the name of a workload, such as heartbeat or default/heartbeat");
        }
        return documents.workload(name, namespace).map(BufferedResponse::success)
                .orElseGet(() -> BufferedResponse.error(404, "no workload is called " + name));
    }

    private BufferedResponse file(String path) {
        return page.file(path).orElseGet(
                () -> BufferedResponse.error(404, "there is nothing at this path; see /api/status and /api/workloads"));
    }
}
