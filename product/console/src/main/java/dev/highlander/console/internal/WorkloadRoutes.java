package dev.highlander.console.internal;

import dev.highlander.console.access.Role;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes for workloads' details and runs. They may block on the API server, so they must not run on
 * a selector thread.
 */
public final class WorkloadRoutes {
    private static final Logger log = LoggerFactory.getLogger(WorkloadRoutes.class);
    private static final String NAME = Route.NAME;
    private static final Pattern DETAIL = Pattern.compile("/api/workloads/" + NAME + "/detail");
    private static final Pattern RUNS = Pattern.compile("/api/runs/" + NAME);
    private static final Pattern TIMELINE = Pattern.compile("/api/timeline/" + NAME);
    private static final Pattern COPIES = Pattern.compile("/api/copies/" + NAME);
    private static final Pattern ROLLOUT = Pattern.compile("/api/rollout/" + NAME);
    private static final Pattern OUTAGE = Pattern.compile("/api/expected-outage/" + NAME);

    private final WorkloadSource source;
    private final WorkloadControl control;
    private final InstantSource clock;
    private final WorkloadLookup lookup;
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
        this.lookup = new WorkloadLookup(this.source, caller);
        this.author = author;
    }

    /** The same caller's orders. */
    public OrderRoutes orders() {
        return new OrderRoutes(lookup, control, author);
    }

    /** The same caller's logs. */
    public LogRoutes logs() {
        return new LogRoutes(lookup, control);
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
        WorkloadStatusView workload = lookup.status(DETAIL, path, query);
        Map<String, Object> document = StatusDocuments.workload(workload);
        ConsoleJson.tree(source.detail(workload)).properties()
                .forEach(field -> document.put(field.getKey(), field.getValue()));
        return document;
    }

    /** The status of each copy of a process, with its {@code cause}; an empty list for any other workload. */
    public BufferedResponse copies(String path, QueryParameters query) {
        return show(path, () -> {
            List<Map<String, Object>> copies = new ArrayList<>();
            for (WorkloadControl.Name name : lookup.findTarget(COPIES, path, query).copies()) {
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
            Target target = lookup.findTarget(ROLLOUT, path, query);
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

    public BufferedResponse runs(String path, QueryParameters query) {
        return show(path, () -> BufferedResponse.success(readRuns(path, query)));
    }

    Object readRuns(String path, QueryParameters query) {
        if (!path.equals(RunSearch.PATH)) {
            return control.runs(lookup.find(RUNS, path, query), query.text("run"));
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
            return List.of(lookup.find(RUNS, RunSearch.PATH + "/" + name.get(), query));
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
        return show(path, () -> handler.apply(lookup.status(pattern, path, query)));
    }

    /** Turns the failure of a read into its response. */
    static BufferedResponse show(String path, Supplier<BufferedResponse> handler) {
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
}
