package dev.highlander.controlplane.apiserver.tables;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Asks a running kube-apiserver for its types, paths, resources and table columns. Its descriptions are left out. */
final class ServedTables {
    private static final String AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    private static final String TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
    private static final String KIND = "x-kubernetes-group-version-kind";

    private final HttpClient client;
    private final String url;
    private final String token;

    ServedTables(HttpClient client, String url, String token) {
        this.client = client;
        this.url = url;
        this.token = token;
    }

    /** The definitions of OpenAPI v2, with the defaults that only v3 has. */
    JsonNode definitions() throws IOException, InterruptedException {
        ObjectNode version3 = Json.object();
        for (JsonNode document : get("/openapi/v3").path("paths")) {
            version3.setAll(get(document.path("serverRelativeURL").asText()).withObject("/components/schemas"));
        }
        ObjectNode definitions = Json.object();
        get("/openapi/v2").path("definitions")
                .forEachEntry((name, schema) -> definitions.set(name, facts(schema, version3.path(name))));
        return definitions;
    }

    private static JsonNode facts(JsonNode schema, JsonNode version3) {
        Map<String, JsonNode> facts = new TreeMap<>();
        schema.forEachEntry((keyword, value) -> facts.put(keyword, switch (keyword) {
            case "$ref" -> TextNode.valueOf(value.asText().replace("#/definitions/", ""));
            case "items", "additionalProperties" -> facts(value, Json.object());
            case "properties" -> {
                ObjectNode fields = Json.object();
                value.forEachEntry((name, field) -> fields.set(name, facts(field, version3.path(keyword).path(name))));
                yield fields;
            }
            default -> value;
        }));
        facts.remove("description");
        if (version3.path("default").isValueNode()) {
            facts.put("default", version3.path("default"));
        }
        return Json.object().setAll(facts);
    }

    /** The operations on resources, by path and method. */
    JsonNode paths() throws IOException, InterruptedException {
        ObjectNode paths = Json.object();
        get("/openapi/v2").path("paths").forEachEntry((path, methods) -> methods.forEachEntry((method, operation) -> {
            if (operation.has(KIND)) {
                paths.withObjectProperty(path).set(method, operation(operation, methods.path("parameters")));
            }
        }));
        return paths;
    }

    private static JsonNode operation(JsonNode given, JsonNode sharedParameters) {
        JsonNode kind = given.path(KIND);
        String action = given.path("x-kubernetes-action").asText();
        GroupVersion version = new GroupVersion(kind.path("group").asText(), kind.path("version").asText());
        ObjectNode operation = Json.object().put("action", action)
                .put("kind", version.apiVersion() + "/" + kind.path("kind").asText())
                .set("operationId", given.path("operationId"));
        if (action.equals("patch")) {
            operation.set("consumes", given.path("consumes"));
        }
        Set<String> parameters = new TreeSet<>(given.path("parameters").findValuesAsText("name"));
        parameters.addAll(sharedParameters.findValuesAsText("name"));
        parameters.forEach(operation.putArray("parameters")::add);
        given.path("responses").fieldNames().forEachRemaining(operation.putArray("responses")::add);
        return operation;
    }

    JsonNode discovery() throws IOException, InterruptedException {
        return Json.object().<ObjectNode>set("/api", get("/api", AGGREGATED)).set("/apis", get("/apis", AGGREGATED));
    }

    /** The unaggregated discovery documents, by path. */
    JsonNode legacyDiscovery() throws IOException, InterruptedException {
        ObjectNode documents = Json.object().set("/api", get("/api").without("serverAddressByClientCIDRs"));
        documents.set("/apis", get("/apis"));
        documents.set("/api/v1", get("/api/v1"));
        for (String version : documents.path("/apis").findValuesAsText("groupVersion")) {
            documents.set("/apis/" + version, get("/apis/" + version));
        }
        return documents;
    }

    /** The columns of {@code kubectl get}, by the path of each list. */
    JsonNode columns() throws IOException, InterruptedException {
        ObjectNode tables = Json.object();
        for (Map.Entry<String, JsonNode> document : legacyDiscovery().properties()) {
            for (JsonNode resource : document.getValue().path("resources")) {
                if (resource.path("verbs").valueStream().anyMatch(verb -> verb.asText().equals("list"))) {
                    String path = document.getKey() + "/" + resource.path("name").asText();
                    JsonNode columns = get(path, TABLE).path("columnDefinitions");
                    columns.forEach(column -> ((ObjectNode) column).remove("description"));
                    tables.set(path, columns);
                }
            }
        }
        return tables;
    }

    ObjectNode get(String path) throws IOException, InterruptedException {
        return get(path, "application/json");
    }

    private ObjectNode get(String path, String accept) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = client.send(HttpRequest.newBuilder(URI.create(url + path))
                .header("Authorization", "Bearer " + token).header("Accept", accept).build(),
                HttpResponse.BodyHandlers.ofByteArray());
        if (response.statusCode() != 200) {
            throw new IOException("kube-apiserver answered GET " + path + " with " + response.statusCode());
        }
        return Json.readObject(response.body());
    }
}
