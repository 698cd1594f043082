package dev.highlander.console;

import dev.highlander.console.internal.Answer;
import dev.highlander.console.internal.ControllerWorkloads;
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
    Answer answer(String path, Optional<String> namespace) {
        try {
            return switch (path) {
                case "/healthz", "/health" -> Answer.text(200, "OK");
                case "/readyz" -> readiness();
                case "/status" -> Answer.json(documents.status());
                case "/api/status" -> Answer.success(documents.status());
                case "/debug/status" -> Answer.json(documents.debug());
                case "/api/summary" -> Answer.success(dashboard.summary());
                case "/api/workloads" -> Answer.success(documents.workloads());
                case "/api/workload-names" -> Answer.success(StatusDocuments.names(new ControllerWorkloads(source)));
                case "/api/pods" -> Answer.success(documents.pods());
                case "/api/dbinfo" -> Answer.success(documents.store());
                case "/api/shards" -> Answer.success(source.shards());
                case "/api/controllers" -> Answer.success(source.controllers());
                case "/api/events" -> Answer.success(source.events());
                case "/api/history" -> Answer.success(documents.history());
                case "/api/raft" -> source.raft().map(Answer::success)
                        .orElseGet(() -> Answer.error(404, "this controller does not use Raft"));
                default ->
                    path.startsWith(WORKLOAD) ? workload(path.substring(WORKLOAD.length()), namespace) : file(path);
            };
        } catch (RuntimeException e) {
            log.error("path={} failed", path, e);
            return Answer.error(500, "the status could not be read; the log says why");
        }
    }

    /**
     * Makes the leader step down. Responds with 200 once it has released its lease, and with 409 if this controller is
     * not the leader or the successor cannot lead.
     *
     * @param successor the preferred next leader; empty for any
     */
    CompletionStage<Answer> stepDown(LeaderControl control, Optional<String> successor) {
        if (successor.isPresent() && !ID.matcher(successor.get()).matches()) {
            return CompletableFuture.completedFuture(
                    Answer.error(400, "successor: expected the id of a controller, such as node-b"));
        }
        String self = source.controller().id();
        return control.stepDown(successor).handle((led, failure) -> {
            Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                    ? failure.getCause()
                    : failure;
            if (cause instanceof RefusedException) {
                return Answer.error(409, String.valueOf(cause.getMessage()));
            }
            if (failure != null) {
                log.error("event=step-down-failed", failure);
                return Answer.error(500, "leadership could not be handed over; the log says why");
            }
            if (led) {
                return Answer.success(Map.of("steppedDown", self));
            }
            String leader = source.controller().leadership().currentLeader();
            return Answer.error(409, self + " does not lead; "
                    + (leader.isEmpty() || leader.equals(self) ? "nobody is known to" : leader + " does"));
        });
    }

    Answer overview(Fields query) {
        return overview.answer(query);
    }

    /** Whether a path is a file of the dashboard. */
    boolean isPage(String path) {
        return page.file(path).isPresent();
    }

    private Answer readiness() {
        Readiness readiness = source.readiness();
        return readiness.ready() ? Answer.text(200, "OK") : Answer.text(503, "not ready - " + readiness.reason());
    }

    private Answer workload(String name, Optional<String> namespace) {
        if (!NAME.matcher(name).matches() || name.length() > 320) {
            return Answer.error(400, "expected the name of a workload, such as heartbeat or default/heartbeat");
        }
        return documents.workload(name, namespace).map(Answer::success)
                .orElseGet(() -> Answer.error(404, "no workload is called " + name));
    }

    private Answer file(String path) {
        return page.file(path).orElseGet(
                () -> Answer.error(404, "there is nothing at this path; see /api/status and /api/workloads"));
    }
}
