package dev.highlander.console.internal;

import dev.highlander.console.access.Role;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes for workloads' details, runs, logs and commands. They may block on the API server, so they must not run on
 * a selector thread.
 */
public final class WorkloadRoutes {
    /** Response header: the pod that wrote the log. */
    static final String POD = "X-Highlander-Pod";
    /** Response header: the workload's number of pods. */
    static final String PODS = "X-Highlander-Pods";
    /** Response header: whether that pod is a guard's holder or standby; absent if it is neither. */
    static final String ROLE = "X-Highlander-Role";

    private static final Logger log = LoggerFactory.getLogger(WorkloadRoutes.class);
    private static final String NAME = Route.NAME;
    private static final Pattern ORDER = Pattern.compile("/api/workloads/" + NAME + "/[a-z]+");
    private static final Set<String> TENANT_ORDERS = Set.of("/api/pause", "/api/unpause");
    private static final Pattern DETAIL = Pattern.compile("/api/workloads/" + NAME + "/detail");
    private static final Pattern LOG = Pattern.compile("/api/logs/" + NAME);
    private static final Pattern ARCHIVE = Pattern.compile("/api/archived-logs/" + NAME);
    private static final Pattern RUNS = Pattern.compile("/api/runs/" + NAME);
    private static final Pattern TIMELINE = Pattern.compile("/api/timeline/" + NAME);
    private static final Pattern COPIES = Pattern.compile("/api/copies/" + NAME);
    private static final Pattern ROLLOUT = Pattern.compile("/api/rollout/" + NAME);
    private static final Pattern OUTAGE = Pattern.compile("/api/expected-outage/" + NAME);

    private final WorkloadSource source;
    private final WorkloadControl control;
    private final InstantSource clock;
    private final Caller caller;
    private final String author;

    /**
     * Creates the routes for one caller.
     *
     * @param author the name under which its orders are recorded
     */
    public WorkloadRoutes(WorkloadSource source, WorkloadControl control, InstantSource clock, Caller caller,
            String author) {
        this.source = caller.role() == Role.RUN ? new ListedJobs(source, caller) : source;
        this.control = control.by(author);
        this.clock = clock;
        this.caller = caller;
        this.author = author;
    }

    /** Whether a path asks for a workload's detail, and is not the full name of a workload called {@code detail}. */
    public boolean isDetail(String path) {
        Matcher matcher = DETAIL.matcher(path);
        return matcher.matches() && (matcher.group(1).contains("/")
                || source.workloads("detail").stream().noneMatch(w -> w.namespace().equals(matcher.group(1))));
    }

    /** The document of {@code GET /api/workloads/NAME}, with the fields of its {@link WorkloadDetail}. */
    public BufferedResponse detail(String path, QueryParameters query) {
        return show(path, () -> BufferedResponse.success(readDetail(path, query)));
    }

    Map<String, Object> readDetail(String path, QueryParameters query) {
        WorkloadStatusView workload = status(DETAIL, path, query);
        Map<String, Object> document = StatusDocuments.workload(workload);
        ConsoleJson.tree(source.detail(workload)).properties()
                .forEach(field -> document.put(field.getKey(), field.getValue()));
        return document;
    }

    /** The status of each copy of a process, with its {@code cause}; an empty list for any other workload. */
    public BufferedResponse copies(String path, QueryParameters query) {
        return show(path, () -> {
            List<Map<String, Object>> copies = new ArrayList<>();
            for (WorkloadControl.Name name : findTarget(COPIES, path, query).copies()) {
                for (WorkloadStatusView copy : source.workloads(name.name())) {
                    if (copy.fullName().equals(name)) {
                        Map<String, Object> document = StatusDocuments.workload(copy);
                        document.put("cause", source.detail(copy).cause());
                        copies.add(document);
                    }
                }
            }
            return BufferedResponse.success(copies);
        });
    }

    /** A workload's timeline as an SVG image. */
    public BufferedResponse timeline(String path, QueryParameters query) {
        return show(TIMELINE, path, query,
                workload -> new BufferedResponse(200, "image/svg+xml",
                        TimelineSvg.draw(workload, source.detail(workload).timeline(), clock.instant())
                                .getBytes(StandardCharsets.UTF_8),
                        false));
    }

    /** A workload's rollout. For a process with copies it lists those, because each has its own. */
    public BufferedResponse rollout(String path, QueryParameters query) {
        return show(path, () -> {
            Target target = findTarget(ROLLOUT, path, query);
            return BufferedResponse.success(target.copies().isEmpty()
                    ? control.rollout(target.name())
                    : Map.of("copies", target.copyNames()));
        });
    }

    /** The expected outage. It has its own route because, unlike the detail, it needs requests to the API server. */
    public BufferedResponse outage(String path, QueryParameters query) {
        return show(OUTAGE, path, query,
                workload -> BufferedResponse.success(control.expectedOutage(workload.fullName())));
    }

    public BufferedResponse archive(String path, QueryParameters query) {
        return show(ARCHIVE, path, query, workload -> {
            Optional<Instant> since = query.time("since");
            if (since.isPresent() && query.time("until").isPresent()) {
                throw new InvalidRequest(400, "choose logs either by since or by until");
            }
            return BufferedResponse.success(since.isPresent()
                    ? control.archivedLogsSince(workload.fullName(), query.text("run"), since.get())
                    : control.archivedLogs(workload.fullName(), query.text("run"), query.time("until")));
        });
    }

    public BufferedResponse runs(String path, QueryParameters query) {
        return show(path, () -> BufferedResponse.success(readRuns(path, query)));
    }

    Object readRuns(String path, QueryParameters query) {
        if (!path.equals(RunSearch.PATH)) {
            return control.runs(find(RUNS, path, query), query.text("run"));
        }
        Set<String> results = query.read("result",
                "some of " + String.join(",", RunSearch.RESULTS) + ", not \"" + query.raw("result") + "\"",
                RunSearch::parseResults).orElse(Set.of());
        int limit = Math.min(query.number("limit").orElse(RunSearch.DEFAULT_LIMIT),
                RunSearch.MAX_LIMIT);
        return new RunSearch(query.time("since").orElse(Instant.MIN),
                query.time("until").orElse(Instant.MAX),
                results, query.raw("filter").toLowerCase(Locale.ROOT), limit).search(searchedJobs(query), control);
    }

    /** The workload with the query's {@code name}, or else the declared cron jobs that match its {@code namespace} and {@code filter}. */
    private List<WorkloadControl.Name> searchedJobs(QueryParameters query) {
        Optional<String> name = query.read("name", "a name",
                text -> text.matches(NAME) ? Optional.of(text) : Optional.empty());
        if (name.isPresent()) {
            return List.of(find(RUNS, RunSearch.PATH + "/" + name.get(), query));
        }
        Optional<String> namespace = query.text("namespace");
        String filter = query.raw("filter").toLowerCase(Locale.ROOT);
        return source.workloads().stream()
                .filter(job -> job.kind() == WorkloadStatusView.Kind.CRON_JOB && !job.details().containsKey("injected"))
                .filter(job -> namespace.isEmpty() || namespace.get().equals(job.namespace()))
                .filter(job -> RunSearch.mayMatch(job.fullName(), filter))
                .map(WorkloadStatusView::fullName).toList();
    }

    public BufferedResponse nodeLoss(QueryParameters query) {
        return BufferedResponse.success(control.nodeLoss(query.raw("node")));
    }

    private BufferedResponse show(Pattern pattern, String path, QueryParameters query,
            Function<WorkloadStatusView, BufferedResponse> handler) {
        return show(path, () -> handler.apply(status(pattern, path, query)));
    }

    private static BufferedResponse show(String path, Supplier<BufferedResponse> handler) {
        try {
            return handler.get();
        } catch (InvalidRequest e) {
            return e.response();
        } catch (RefusedException e) {
            return BufferedResponse.error(409, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            log.error("event=detail-failed path=\"{}\"", path, e);
            return BufferedResponse.error(500, "the workload could not be read; the controller's log says why");
        }
    }

    public BufferedResponse carryOut(Route order, String path, QueryParameters query) {
        try {
            if (TENANT_ORDERS.contains(path)) {
                return BufferedResponse.success(orderTenant(order, path, query));
            }
            Map<String, Object> done = orderWorkload(order, path, query);
            if (!done.containsKey("copies")) {
                OrderLog.write(order, "workload",
                        done.get("type") + " " + done.get("namespace") + "/" + done.get("name"),
                        author, String.valueOf(done.get("message")));
            }
            return BufferedResponse.success(done);
        } catch (InvalidRequest e) {
            return e.response();
        } catch (RefusedException e) {
            return BufferedResponse.error(409, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            log.error("event=order-failed path=\"{}\"", path, e);
            return BufferedResponse.error(500, "the command failed; the controller's log says why");
        }
    }

    private Map<String, Object> orderTenant(Route order, String path, QueryParameters query) {
        if (query.has("namespace") || query.has("kind")) {
            throw new InvalidRequest(400, path + " covers the whole tenant, so it takes neither namespace nor kind");
        }
        String tenant = source.tenant();
        String message = pauseOrUnpause(order, Optional.empty(), query);
        OrderLog.write(order, "tenant", tenant, author, message);
        return Map.of("tenant", tenant, "message", message);
    }

    Map<String, Object> orderWorkload(Route order, String path, QueryParameters query) {
        Target target = switch (order) {
            case SUSPEND, RESUME, RESTART, SIGNAL -> findTarget(ORDER, path, query);
            case UNPAUSE -> new Target(findOrPaused(path, query), List.of());
            default -> new Target(find(ORDER, path, query), List.of());
        };
        WorkloadControl.Name name = target.name();
        Map<String, String> parameters = query.runParameters();
        if (!parameters.isEmpty() && order != Route.RUN) {
            throw new InvalidRequest(400, "only /run takes set.NAME=VALUE");
        }
        Map<String, Object> done = new LinkedHashMap<>();
        String message = switch (order) {
            case RUN -> {
                WorkloadControl.StartedRun run = control.startRun(name, parameters);
                if (!run.name().isEmpty()) {
                    done.put("run", run.name());
                }
                yield run.message();
            }
            case STOP ->
                control.stop(name, query.text("run")) + (source.isLeaderless()
                        ? ". No controller leads, and it runs on until one does"
                        : "");
            case SWITCHOVER -> control.switchover(name, query.text("to"));
            case BACKFILL -> control.backfill(name, query.requiredTime("from"),
                    query.requiredTime("to"),
                    query.flag("force"));
            case CANCEL -> control.cancelBackfill(name);
            case PAUSE, UNPAUSE -> pauseOrUnpause(order, Optional.of(name), query);
            case SIGNAL -> {
                String signal = query
                        .read("name", "a signal such as HUP",
                                text -> text.matches("[A-Za-z0-9]{1,12}") ? Optional.of(text) : Optional.empty())
                        .orElseThrow(() -> new InvalidRequest(400,
                                "the parameter name is missing; expected a signal such as HUP"));
                yield orderEach(order, target, workload -> control.signal(workload, signal));
            }
            default -> orderEach(order, target,
                    workload -> control.carryOut(WorkloadControl.Order.valueOf(order.name()), workload));
        };
        done.put("type", name.kind().type());
        done.put("namespace", name.namespace());
        done.put("name", name.name());
        if (!target.copies().isEmpty()) {
            done.put("copies", target.copyNames());
        }
        done.put("message", message);
        return done;
    }

    /** Each copy gets the order, even if another refuses it. The result, or the refusal, has a line for each. */
    private String orderEach(Route order, Target target, Function<WorkloadControl.Name, String> action) {
        if (target.copies().isEmpty()) {
            return action.apply(target.name());
        }
        List<String> lines = new ArrayList<>();
        boolean refused = false;
        for (WorkloadControl.Name copy : target.copies()) {
            try {
                lines.add(action.apply(copy));
                OrderLog.write(order, "workload", copy.toString(), author, lines.getLast());
            } catch (RefusedException e) {
                lines.add(String.valueOf(e.getMessage()));
                refused = true;
            }
        }
        if (refused) {
            throw new RefusedException(String.join("\n", lines));
        }
        return String.join("\n", lines);
    }

    /** Agents see only their Lease, and it is the leader that writes a pause there. */
    private String pauseOrUnpause(Route order, Optional<WorkloadControl.Name> workload, QueryParameters query) {
        String message = order == Route.PAUSE
                ? control.pause(workload, query.raw("reason"))
                : control.unpause(workload);
        return source.isLeaderless()
                ? message + ". No controller leads, and standbys learn of this only when one does"
                : message;
    }

    /**
     * Streams a log.
     *
     * @return the error response if the log cannot be opened; empty if the response is complete
     */
    public Optional<BufferedResponse> log(String path, QueryParameters query, Response response, Callback callback) {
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
        WorkloadControl.Name workload = find(LOG, path, query);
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
        if (caller.role() == Role.RUN && part.container().isPresent()) {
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

    /** The error for an unknown workload. It lists the copies of that name, or its namesakes in other namespaces or kinds. */
    private InvalidRequest unknown(String name) {
        String copies = Target.allCalled(name.substring(name.indexOf('/') + 1), source).stream()
                .flatMap(target -> target.copyNames().stream()).collect(Collectors.joining(", "));
        if (!copies.isEmpty()) {
            return new InvalidRequest(400, name + " is no single workload; choose one of the copies " + copies);
        }
        String others = source.workloads(name).stream()
                .map(w -> w.fullName().toString())
                .collect(Collectors.joining(", "));
        return new InvalidRequest(404,
                others.isEmpty() ? "no workload is called " + name : "no such workload; there is " + others);
    }

    private WorkloadControl.Name find(Pattern pattern, String path, QueryParameters query) {
        return status(pattern, path, query).fullName();
    }

    /** The workload that a request names, or the process whose copies it means. */
    private Target findTarget(Pattern pattern, String path, QueryParameters query) {
        return choose(pattern, path, query, name -> Target.allCalled(name, source), Target::name);
    }

    /** A pause outlives its workload. */
    private WorkloadControl.Name findOrPaused(String path, QueryParameters query) {
        return choose(ORDER, path, query,
                name -> Stream.concat(source.workloads(name).stream().map(WorkloadStatusView::fullName),
                        source.workloadPauses().keySet().stream()).distinct().toList(),
                Function.identity());
    }

    /** A removed job counts only if no workload matches, so that it makes no name ambiguous. */
    private WorkloadStatusView status(Pattern pattern, String path, QueryParameters query) {
        String name = nameIn(pattern, path);
        List<WorkloadStatusView> found = matching(name, query, source::workloads, WorkloadStatusView::fullName);
        if (found.isEmpty()) {
            found = matching(name, query, source::removedJobs, WorkloadStatusView::fullName);
        }
        return single(name, found, WorkloadStatusView::fullName);
    }

    /** Finds the one workload that a request names. Kind and namespace are needed only if the name is ambiguous. */
    private <T> T choose(Pattern pattern, String path, QueryParameters query, Function<String, List<T>> candidates,
            Function<T, WorkloadControl.Name> fullName) {
        String name = nameIn(pattern, path);
        return single(name, matching(name, query, candidates, fullName), fullName);
    }

    private static String nameIn(Pattern pattern, String path) {
        Matcher matcher = pattern.matcher(path);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(path);
        }
        return matcher.group(1);
    }

    private static <T> List<T> matching(String name, QueryParameters query, Function<String, List<T>> candidates,
            Function<T, WorkloadControl.Name> fullName) {
        Optional<String> namespace = query.text("namespace");
        Optional<WorkloadStatusView.Kind> kind = query.read("kind",
                "one of " + Arrays.stream(WorkloadStatusView.Kind.values()).map(WorkloadStatusView.Kind::type)
                        .collect(Collectors.joining(", ")),
                text -> Arrays.stream(WorkloadStatusView.Kind.values()).filter(it -> it.type().equals(text))
                        .findFirst());
        List<T> named = candidates.apply(name.substring(name.indexOf('/') + 1));
        Predicate<WorkloadControl.Name> meant = called(name, named.stream().map(fullName).toList(),
                namespace.or(() -> query.text("defaultNamespace")))
                .and(w -> (namespace.isEmpty() || namespace.get().equals(w.namespace()))
                        && (kind.isEmpty() || kind.get() == w.kind()));
        return named.stream().filter(candidate -> meant.test(fullName.apply(candidate))).toList();
    }

    private <T> T single(String name, List<T> found, Function<T, WorkloadControl.Name> fullName) {
        if (found.isEmpty() && caller.role() == Role.RUN) {
            throw new InvalidRequest(403,
                    caller.describeJobs() + "; " + name + " is not among them, or does not exist");
        }
        if (found.isEmpty()) {
            throw unknown(name);
        }
        if (found.size() > 1) {
            throw new InvalidRequest(400, found.size() + " workloads are called " + name + ": "
                    + found.stream().map(w -> fullName.apply(w).toString()).collect(Collectors.joining(", "))
                    + "; choose one by its namespace or kind");
        }
        return found.getFirst();
    }

    /** In {@code deploy/shop}, {@code deploy} is a namespace if that has such a workload, and otherwise kubectl's kind. */
    private static Predicate<WorkloadControl.Name> called(String name, List<WorkloadControl.Name> candidates,
            Optional<String> namespace) {
        Predicate<WorkloadControl.Name> literally = w -> w.name().equals(name)
                || (w.namespace() + "/" + w.name()).equals(name);
        Optional<WorkloadStatusView.Kind> kind = WorkloadStatusView.Kind.ofPrefix(name);
        if (kind.isEmpty() || candidates.stream().anyMatch(literally)) {
            return literally;
        }
        return w -> w.kind() == kind.get() && name.endsWith("/" + w.name())
                && (namespace.isEmpty() || namespace.get().equals(w.namespace()));
    }
}
