package dev.highlander.console.internal;

import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.ServerControl;
import dev.highlander.console.model.StatusSource;
import java.util.List;
import java.util.Map;

/** {@code GET /api/servers} and {@code /api/servers/stop-blockers}, and the commands {@code POST /api/servers/NAME/ORDER}. All may block. */
public record ServerRoutes(StatusSource source) {
    /** Serves one of these routes. */
    public BufferedResponse respond(Route route, String path, QueryParameters query, String author) {
        ServerControl servers = source.servers().orElse(null);
        if (servers == null && source.isServerStarting()) {
            return BufferedResponse.error(503, "`highlander up` is still starting; try again in a moment");
        }
        if (servers == null) {
            return BufferedResponse.error(404, "only a controller in the process of `highlander up` manages servers;"
                    + " for this one's cluster, use `kubectl get nodes` and `kubectl drain`");
        }
        try {
            if (route == Route.SERVERS || route == Route.STOP_BLOCKERS) {
                return BufferedResponse.success(route == Route.SERVERS ? servers.list() : servers.stopBlockers());
            }
            String name = path.substring("/api/servers/".length(), path.lastIndexOf('/'));
            if (route == Route.REMOVE_SERVER && query.flag("forceFailover")) {
                return forceFailover(servers, name, query, author);
            }
            List<String> known = servers.list().stream().map(ServerControl.Server::name).toList();
            if (!known.contains(name)) {
                return BufferedResponse.error(404,
                        "no server is called " + name + "; expected one of " + String.join(", ", known));
            }
            String message = switch (route) {
                case DRAIN_SERVER -> servers.drain(name);
                case RESUME_SERVER -> servers.resume(name);
                case REMOVE_SERVER -> servers.remove(name, query.flag("confirmOff"));
                default -> throw new IllegalArgumentException(route + " is no route for servers");
            };
            OrderLog.write(route, "server", name, author, message);
            return BufferedResponse.success(Map.of("message", message));
        } catch (InvalidRequest e) {
            return e.response();
        } catch (RefusedException e) {
            return BufferedResponse.error(409, String.valueOf(e.getMessage()));
        }
    }

    /** The server need not be listed, because it may have been removed before. */
    private static BufferedResponse forceFailover(ServerControl servers, String name, QueryParameters query,
            String author) {
        if (!name.matches("[a-z0-9][-a-z0-9.]*") || !query.flag("confirmOff")) {
            throw new InvalidRequest(400, "forceFailover needs the name of a server, and confirmOff=true");
        }
        String message = servers.removeAndForceFailover(name);
        OrderLog.write(Route.REMOVE_SERVER, "server", name, author, message);
        return BufferedResponse.success(Map.of("message", message, "forceFailover", true));
    }
}
