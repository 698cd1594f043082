package dev.highlander.console.internal;

import dev.highlander.console.access.Role;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.WorkloadControl;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.util.Fields;

/** Serves the console's routes for workloads within this process, without a socket. The caller's rights are those of the source and the control. */
public final class LocalRoutes {
    private static final Caller CALLER = new Caller("Kubernetes user", Role.OPERATE, List.of());

    private final WorkloadSource source;
    private final WorkloadRoutes routes;

    /** What a console would send. The caller closes the body. */
    public record Response(int status, Map<String, List<String>> headers, InputStream body) {}

    /**
     * Creates the routes for the source's workloads.
     *
     * @param user this process's login name, which labels its orders; may be empty
     */
    public LocalRoutes(WorkloadSource source, WorkloadControl control, InstantSource clock, String user) {
        this.source = source;
        this.routes = new WorkloadRoutes(source, control, clock, CALLER, CALLER.author(user));
    }

    /** Responds to a GET, or to the POST of an order for one workload. Where a console would respond with 500, this throws the cause. */
    public Response respond(boolean post, String path, Map<String, String> parameters) {
        Fields fields = new Fields(true);
        parameters.forEach(fields::put);
        QueryParameters query = new QueryParameters(fields);
        Route route = Route.of(!post, path);
        try {
            if (route == Route.LOG) {
                WorkloadControl.Log log = routes.logs().openLog(path, query);
                return new Response(200,
                        Map.of(LogRoutes.POD, List.of(log.pod()), LogRoutes.PODS,
                                List.of(Integer.toString(log.pods())),
                                LogRoutes.ROLE, List.of(log.role())),
                        log.text());
            }
            return response(route.isWorkloadOrder()
                    ? BufferedResponse.success(routes.orders().orderWorkload(route, path, query))
                    : read(route, path, query));
        } catch (InvalidRequest e) {
            return response(e.response());
        } catch (RefusedException e) {
            return response(BufferedResponse.error(409, String.valueOf(e.getMessage())));
        }
    }

    private BufferedResponse read(Route route, String path, QueryParameters query) {
        if (routes.isDetail(path)) {
            return BufferedResponse.success(routes.readDetail(path, query));
        }
        return switch (route) {
            case RUNS -> BufferedResponse.success(routes.readRuns(path, query));
            case ARCHIVED_LOGS -> routes.logs().archive(path, query);
            case ROLLOUT -> routes.rollout(path, query);
            case OUTAGE -> routes.outage(path, query);
            case STATUS -> BufferedResponse.success(Map.of("tenant", source.tenant()));
            case WORKLOADS -> BufferedResponse.success(StatusDocuments.workloads(source));
            case WORKLOAD_NAMES -> BufferedResponse.success(StatusDocuments.names(source));
            default -> BufferedResponse.error(404, "only a controller's console serves " + path);
        };
    }

    private static Response response(BufferedResponse result) {
        return new Response(result.status(), Map.of(), new ByteArrayInputStream(result.body()));
    }
}
