package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.request.Query;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import java.util.List;

/** Converts the query of an exec, attach, port-forward or proxy request into the options object that admission sees. */
final class ConnectOptions {
    private ConnectOptions() {}

    /** Returns the request's options, for example a {@code PodExecOptions}. */
    static ObjectNode options(RequestInfo.Resource request) {
        String resource = request.kind().names().kind();
        Query query = request.query();
        return switch (request.subresource()) {
            case "exec" -> streams("PodExecOptions", query);
            case "attach" -> streams("PodAttachOptions", query);
            case "portforward" -> {
                ObjectNode options = head("PodPortForwardOptions");
                ArrayNode ports = options.putArray("ports");
                query.all("ports").forEach(port -> ports.add(port));
                yield options;
            }
            default -> {
                String path = request.path();
                int end = path.indexOf("/proxy/");
                yield head(resource + "ProxyOptions").put("path", end < 0 ? "" : path.substring(end + 7));
            }
        };
    }

    private static ObjectNode streams(String kind, Query query) {
        ObjectNode options = head(kind);
        for (String stream : List.of("stdin", "stdout", "stderr", "tty")) {
            if (query.flag(stream)) {
                options.put(stream, true);
            }
        }
        if (query.has("container")) {
            options.put("container", query.get("container"));
        }
        if (query.has("command")) {
            ArrayNode command = options.putArray("command");
            query.all("command").forEach(word -> command.add(word));
        }
        return options;
    }

    private static ObjectNode head(String kind) {
        return Json.object().put("kind", kind).put("apiVersion", "v1");
    }
}
