package dev.highlander.console.internal;

import dev.highlander.console.access.Role;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.WorkloadControl;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes for a workload's live and archived logs. They block on the API server. */
public final class LogRoutes {
    /** Response header: the pod that wrote the log. */
    static final String POD = "X-Highlander-Pod";
    /** Response header: the workload's number of pods. */
    static final String PODS = "X-Highlander-Pods";
    /** Response header: whether that pod is a guard's holder or standby; absent if it is neither. */
    static final String ROLE = "X-Highlander-Role";

    private static final Logger log = LoggerFactory.getLogger(LogRoutes.class);
    private static final Pattern LOG = Pattern.compile("/api/logs/" + Route.NAME);
    private static final Pattern ARCHIVE = Pattern.compile("/api/archived-logs/" + Route.NAME);

    private final WorkloadLookup lookup;
    private final WorkloadControl control;

    LogRoutes(WorkloadLookup lookup, WorkloadControl control) {
        this.lookup = lookup;
        this.control = control;
    }

    /** One page of the list of a host program's archived logs. */
    public BufferedResponse archive(String path, QueryParameters query) {
        return WorkloadRoutes.show(path, () -> {
            WorkloadControl.Name workload = lookup.find(ARCHIVE, path, query);
            Optional<Instant> since = query.time("since");
            if (since.isPresent() && query.time("until").isPresent()) {
                throw new InvalidRequest(400, "choose logs either by since or by until");
            }
            return BufferedResponse.success(since.isPresent()
                    ? control.archivedLogsSince(workload, query.text("run"), since.get())
                    : control.archivedLogs(workload, query.text("run"), query.time("until")));
        });
    }

    /**
     * Streams a log.
     *
     * @return the error response if the log cannot be opened; empty if the response is complete
     */
    public Optional<BufferedResponse> stream(String path, QueryParameters query, Response response, Callback callback) {
        WorkloadControl.Log found;
        try {
            found = openLog(path, query);
        } catch (InvalidRequest e) {
            return Optional.of(e.response());
        } catch (RefusedException e) {
            return Optional.of(BufferedResponse.error(409, String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            log.error("event=log-failed path=\"{}\"", path, e);
            return Optional
                    .of(BufferedResponse.error(500, "the log could not be read; the controller's own log says why"));
        }
        response.setStatus(200);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, BufferedResponse.TEXT)
                .put(HttpHeader.CACHE_CONTROL, "no-store")
                .put(POD, found.pod()).put(PODS, found.pods());
        if (!found.role().isEmpty()) {
            response.getHeaders().put(ROLE, found.role());
        }
        try (InputStream text = found.text(); OutputStream out = Content.Sink.asOutputStream(response)) {
            text.transferTo(out);
        } catch (IOException e) {
            callback.failed(e); // the client or the API server has disconnected
            return Optional.empty();
        }
        callback.succeeded();
        return Optional.empty();
    }

    WorkloadControl.Log openLog(String path, QueryParameters query) {
        WorkloadControl.Name workload = lookup.find(LOG, path, query);
        if (query.has("id")) {
            String server = query.text("server")
                    .orElseThrow(() -> new InvalidRequest(400, "server: expected the name of the log's server"));
            Optional<Instant> since = query.time("since");
            return since.isPresent()
                    ? control.archivedLogSince(workload, server, query.raw("id"), since.get())
                    : control.archivedLog(workload, server, query.raw("id"), query.number("page"));
        }
        WorkloadControl.LogPart part = query.logPart();
        // Another container, such as the guard's agent, may log the names of other workloads' pods.
        if (lookup.caller().role() == Role.RUN && part.container().isPresent()) {
            throw new InvalidRequest(403, "the role run cannot choose a container; leave that out");
        }
        Optional<String> run = query.text("run");
        Optional<Integer> attempt = query.number("attempt");
        if (run.isEmpty() && attempt.isEmpty()) {
            return control.log(workload, part);
        }
        if (part.previous() || part.pod().isPresent()) {
            throw new InvalidRequest(400, "choose a log either by run and attempt, or by pod and previous");
        }
        return control.runLog(workload, run.orElse(""), attempt, part);
    }
}
