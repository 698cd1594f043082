package dev.highlander.controlplane.apiserver.aggregation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.remote.RemoteClients.Trust;

/**
 * An {@code APIService}: a group at a version, and who serves it.
 *
 * @param name the object's name
 * @param group the group
 * @param version the version
 * @param namespace the service's namespace; empty if this server serves it itself
 * @param service the service's name; empty if this server serves it itself
 * @param port the service's port
 * @param trust who vouches for the server
 * @param groupPriority orders groups in discovery, the highest first
 * @param versionPriority orders versions of a group, the highest first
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

    /** Whether this server serves it itself. */
    boolean isLocal() {
        return service.isEmpty();
    }

    /** Where its resources are. */
    String path() {
        return "/apis/" + group + "/" + version;
    }
}
