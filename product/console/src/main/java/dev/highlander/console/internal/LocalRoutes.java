package dev.highlander.console.internal;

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
    private final WorkloadSource source;
    private final WorkloadRoutes routes;

    /** What a console would send. The caller closes the body. */
    public record Response(int status, Map<String, List<String>> headers, InputStream body) {}

    /** Creates the routes for the source's workloads. */
    public LocalRoutes(WorkloadSource source, WorkloadControl control, InstantSource clock) {
        this.source = source;
        this.routes = new WorkloadRoutes(source, control, clock);
    }

    /** Responds to a GET, or to the POST of an order for one workload. Where a console would respond with 500, this throws the cause. */
    public Response respond(boolean post, String path, Map<String, String> parameters) {
        Fields fields = new Fields(true);
        parameters.forEach(fields::put);
        QueryParameters query = new QueryParameters(fields);
        try {
            if (WorkloadRoutes.isLog(path)) {
                WorkloadControl.Log log = routes.openLog(path, query);
                return new Response(200,
                        Map.of(WorkloadRoutes.POD, List.of(log.pod()), WorkloadRoutes.PODS,
                                List.of(Integer.toString(log.pods())),
                                WorkloadRoutes.ROLE, List.of(log.role())),
                        log.text());
            }
            return response(post ? BufferedResponse.success(routes.orderWorkload(path, query)) : read(path, query));
        } catch (InvalidRequest e) {
            return response(e.response());
        } catch (RefusedException e) {
            return response(BufferedResponse.error(409, String.valueOf(e.getMessage())));
        }
    }

    private BufferedResponse read(String path, QueryParameters query) {
        if (WorkloadRoutes.isRuns(path)) {
            return BufferedResponse.success(routes.readRuns(path, query));
        }
        if (routes.isDetail(path)) {
            return BufferedResponse.success(routes.readDetail(path, query));
        }
        if (WorkloadRoutes.isArchive(path)) {
            return routes.archive(path, query);
        }
        if (WorkloadRoutes.isRollout(path)) {
            return routes.rollout(path, query);
        }
        if (WorkloadRoutes.isOutage(path)) {
            return routes.outage(path, query);
        }
        return switch (path) {
            case "/api/status" -> BufferedResponse.success(Map.of("tenant", source.tenant()));
            case "/api/workloads" -> BufferedResponse.success(StatusDocuments.workloads(source));
            case "/api/workload-names" -> BufferedResponse.success(StatusDocuments.names(source));
            default -> BufferedResponse.error(404, "only a controller's console serves " + path);
        };
    }

    private static Response response(BufferedResponse result) {
        return new Response(result.status(), Map.of(), new ByteArrayInputStream(result.body()));
    }
}
