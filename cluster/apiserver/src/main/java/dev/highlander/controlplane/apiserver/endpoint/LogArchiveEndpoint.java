package dev.highlander.controlplane.apiserver.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;

/**
 * Serves the archived logs of host programs as {@code pods/KIND:NAME/log}. No pod can have such a name, so a right to the logs of named pods does not
 * cover it, while {@code get pods/log} in the whole namespace does.
 *
 * <p>The parameter {@code node} names the node to which the request is passed on. Without it, the response lists the nodes that run host programs, each
 * with the status of its condition Ready, because the caller may have no right to list nodes.
 */
record LogArchiveEndpoint(ClusterReader cluster, NodeStreams nodes) {
    private static final Pattern WORKLOAD = Pattern.compile("(cronjob|process):[a-z0-9][-a-z0-9.]*");

    static boolean serves(RequestInfo.Resource request) {
        return WORKLOAD.matcher(request.name()).matches();
    }

    InputStream open(RequestInfo.Resource request) {
        String node = request.query().get("node");
        if (node.isEmpty()) {
            return new ByteArrayInputStream(listNodes().getBytes(UTF_8));
        }
        if (cluster.get("nodes", "", node) == null) {
            throw ApiStatus.badRequest("there is no such node");
        }
        try {
            return nodes.logArchive(node, request.namespace(), request.name(), request.query().firstValues());
        } catch (IOException e) {
            // Clients would retry a 500, instead of showing what the other nodes have.
            throw ApiStatus.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private String listNodes() {
        StringBuilder lines = new StringBuilder();
        for (ObjectNode node : cluster.list("nodes", "")) {
            for (JsonNode condition : node.at("/status/conditions")) {
                if (condition.path("type").asText().equals("Ready")
                        && node.at("/metadata/labels").has("highlander.plexobject.io/host-programs")) {
                    lines.append(node.at("/metadata/name").asText() + " " + condition.path("status").asText() + "\n");
                }
            }
        }
        return lines.toString();
    }
}
