package dev.highlander.console.internal;

import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.ServerControl;
import dev.highlander.console.model.StatusSource;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code GET /api/servers} and {@code /api/servers/stop-blockers}, and the commands {@code POST /api/servers/NAME/ORDER}. All may block. */
public record ServerRoutes(StatusSource source) {
    private static final String LIST = "/api/servers";
    private static final String STOP_BLOCKERS = LIST + "/stop-blockers";
    private static final Pattern ORDER = Pattern.compile(LIST + "/([^/]+)/(drain|resume|remove)");

    public static boolean isQuery(String path) {
        return path.equals(LIST) || path.equals(STOP_BLOCKERS);
    }

    public static boolean isOrder(String path) {
        return ORDER.matcher(path).matches();
    }

    /** The path is {@linkplain #isQuery a query} or {@linkplain #isOrder an order}. */
    public BufferedResponse respond(String path, QueryParameters query) {
        ServerControl servers = source.servers().orElse(null);
        if (servers == null) {
            return BufferedResponse.error(404, "only a controller in the process of `highlander up` manages servers;"
                    + " for this one's cluster, use `kubectl get nodes` and `kubectl drain`");
        }
        try {
            Matcher order = ORDER.matcher(path);
            if (!order.matches()) {
                return BufferedResponse.success(path.equals(LIST) ? servers.list() : servers.stopBlockers());
            }
            String name = order.group(1);
            List<String> known = servers.list().stream().map(ServerControl.Server::name).toList();
            if (!known.contains(name)) {
                return BufferedResponse.error(404,
                        "no server is called " + name + "; expected one of " + String.join(", ", known));
            }
            String message = switch (order.group(2)) {
                case "drain" -> servers.drain(name);
                case "resume" -> servers.resume(name);
                default -> servers.remove(name, query.flag("confirmOff"));
            };
            return BufferedResponse.success(Map.of("message", message));
        } catch (InvalidRequest e) {
            return e.response();
        } catch (RefusedException e) {
            return BufferedResponse.error(409, String.valueOf(e.getMessage()));
        }
    }
}
