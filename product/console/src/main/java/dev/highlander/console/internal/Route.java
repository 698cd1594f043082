package dev.highlander.console.internal;

import dev.highlander.console.access.Role;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every route of the console, and who may use it. A request is served only through its route.
 *
 * <p>To add an order for a workload, add a constant here, a case in {@code OrderRoutes.orderWorkload}, and a row in
 * the table of {@code RoutesAndRolesTest}. The order is then logged with its author, and closed to the role {@code run}.
 */
public enum Route {
    HEALTH(Kind.OPEN, "/healthz", "/health"),
    READINESS(Kind.OPEN, "/readyz"),
    /** The pages and their static files, which hold no data. */
    PAGE(Kind.OPEN),
    /** It checks the credentials itself. */
    SESSION(Kind.OPEN),
    /** Its path is a setting, and so is whether it is open. */
    METRICS(Kind.QUERY),
    PLAIN_STATUS(Kind.QUERY, "/status"),
    STATUS(Kind.QUERY, "/api/status"),
    DEBUG_STATUS(Kind.QUERY, "/debug/status"),
    SUMMARY(Kind.QUERY, "/api/summary"),
    OVERVIEW(Kind.QUERY, "/api/overview"),
    WORKLOADS(Kind.QUERY, "/api/workloads"),
    WORKLOAD_NAMES(Kind.QUERY, "/api/workload-names"),
    DETAIL(Kind.QUERY, "/api/workloads/NAME/detail"),
    /** It takes any name, in order to explain an invalid one. */
    WORKLOAD(Kind.QUERY, "/api/workloads/.*"),
    TIMELINE(Kind.QUERY, "/api/timeline/NAME"),
    COPIES(Kind.QUERY, "/api/copies/NAME"),
    ROLLOUT(Kind.QUERY, "/api/rollout/NAME"),
    OUTAGE(Kind.QUERY, "/api/expected-outage/NAME"),
    NODE_LOSS(Kind.QUERY, "/api/node-loss"),
    PODS(Kind.QUERY, "/api/pods"),
    STORE(Kind.QUERY, "/api/dbinfo"),
    SHARDS(Kind.QUERY, "/api/shards"),
    CONTROLLERS(Kind.QUERY, "/api/controllers"),
    EVENTS(Kind.QUERY, "/api/events"),
    HISTORY(Kind.QUERY, "/api/history"),
    RAFT(Kind.QUERY, "/api/raft"),
    EVENT_STREAM(Kind.QUERY, "/api/events-stream"),
    SHARD_STREAM(Kind.QUERY, "/api/shards-stream"),
    SERVERS(Kind.QUERY, "/api/servers"),
    STOP_BLOCKERS(Kind.QUERY, "/api/servers/stop-blockers"),
    RUNS(Kind.QUERY, "/api/runs", "/api/runs/NAME"),
    LOG(Kind.QUERY, "/api/logs/NAME"),
    ARCHIVED_LOGS(Kind.QUERY, "/api/archived-logs/NAME"),
    RUN(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/run"),
    STOP(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/stop"),
    BACKFILL(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/backfill"),
    CANCEL(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/cancel"),
    SUSPEND(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/suspend"),
    RESUME(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/resume"),
    RESTART(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/restart"),
    SIGNAL(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/signal"),
    SWITCHOVER(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/switchover"),
    PAUSE(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/pause", "/api/pause"),
    UNPAUSE(Kind.WORKLOAD_ORDER, "/api/workloads/NAME/unpause", "/api/unpause"),
    DRAIN_SERVER(Kind.OTHER_ORDER, "/api/servers/[^/]+/drain"),
    RESUME_SERVER(Kind.OTHER_ORDER, "/api/servers/[^/]+/resume"),
    REMOVE_SERVER(Kind.OTHER_ORDER, "/api/servers/[^/]+/remove"),
    STEP_DOWN(Kind.OTHER_ORDER, "/api/step-down"),
    /** A GET or HEAD of any other path. */
    UNKNOWN_QUERY(Kind.QUERY),
    /** Any other request. */
    UNKNOWN_ORDER(Kind.OTHER_ORDER);

    /** A workload's name in a path, with or without its namespace. */
    static final String NAME = "([a-z0-9][-a-z0-9.]*(?:/[a-z0-9][-a-z0-9.]*)?)";
    /** All that the role {@code run} may use. {@link ListedJobs} limits these routes to its jobs. */
    private static final List<Route> FOR_LISTED_JOBS = List.of(RUN, RUNS, LOG, ARCHIVED_LOGS);

    private enum Kind {
        OPEN, QUERY, WORKLOAD_ORDER, OTHER_ORDER
    }

    private final Kind kind;
    private final Pattern paths;

    /** Each path is a regular expression. The console's handler finds the routes that have none. */
    Route(Kind kind, String... paths) {
        this.kind = kind;
        this.paths = Pattern.compile(paths.length == 0
                ? "(?!)"
                : Stream.of(paths).map(path -> path.replace("NAME", NAME)).collect(Collectors.joining("|")));
    }

    /**
     * The first route that has this path.
     *
     * @param read whether the method is GET or HEAD
     */
    public static Route of(boolean read, String path) {
        for (Route route : values()) {
            boolean takesMethod = switch (route.kind) {
                case OPEN, QUERY -> read;
                // A GET of such a path asks for a workload that has the order's name.
                case WORKLOAD_ORDER -> !read;
                case OTHER_ORDER -> true;
            };
            if (takesMethod && route.paths.matcher(path).matches()) {
                return route;
            }
        }
        return read ? UNKNOWN_QUERY : UNKNOWN_ORDER;
    }

    /** Whether it needs no credentials. */
    public boolean isOpen() {
        return kind == Kind.OPEN;
    }

    public boolean isWorkloadOrder() {
        return kind == Kind.WORKLOAD_ORDER;
    }

    /** The role that may use it for every workload, unless it is open. */
    public Role neededRole() {
        return kind == Kind.QUERY ? Role.READ : Role.OPERATE;
    }

    public boolean allows(Role role) {
        return isOpen() || role.covers(neededRole()) || (role == Role.RUN && FOR_LISTED_JOBS.contains(this));
    }
}
