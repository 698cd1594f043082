package dev.highlander.controlplane.apiserver.aggregation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.remote.RemoteClients.Trust;

/**
 * A parsed {@code APIService}.
 *
 * @param name the object's name
 * @param group the API group
 * @param version the API version
 * @param namespace the Service's namespace; empty for a local API
 * @param service the Service's name; empty for a local API
 * @param port the Service's port
 * @param trust how to verify the server's certificate
 * @param groupPriority orders groups in discovery, highest first
 * @param versionPriority orders a group's versions, highest first
 */
record RemoteApi(String name, String group, String version, String namespace, String service, int port, Trust trust,
        int groupPriority, int versionPriority) {
    private static final int HTTPS = 443;

    static RemoteApi read(ObjectNode object) {
        JsonNode spec = object.path("spec");
        JsonNode service = spec.path("service");
        String name = service.path("name").asText("");
        String namespace = service.path("namespace").asText("");
        boolean anybody = spec.path("insecureSkipTLSVerify").asBoolean();
        return new RemoteApi(object.path("metadata").path("name").asText(), spec.path("group").asText(""),
                spec.path("version").asText(), namespace, name, service.path("port").asInt(HTTPS),
                new Trust(spec.path("caBundle").asText(""), anybody ? "" : name + "." + namespace + ".svc", anybody),
                spec.path("groupPriorityMinimum").asInt(), spec.path("versionPriority").asInt());
    }

    /** Whether this API server serves the API itself. */
    boolean isLocal() {
        return service.isEmpty();
    }

    /** The API's URL prefix. */
    String path() {
        return "/apis/" + group + "/" + version;
    }
}
