package dev.highlander.controlplane.apiserver.differential;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import java.util.Comparator;
import java.util.List;

/**
 * A response without what differs from run to run: identifiers, times, and the order of causes.
 *
 * @param status the HTTP status; 0 if the step was skipped
 * @param message of a rejection without causes
 * @param causes each as {@code field|reason|message}
 * @param object the object that was returned, without its managed fields
 * @param owners its managed fields
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
record Outcome(int status, String message, List<String> causes, String warnings, JsonNode object,
        List<JsonNode> owners) {
    static final Outcome SKIPPED = new Outcome(0, "", List.of(), "", Json.object(), List.of());

    static Outcome of(Response response) {
        ObjectNode body = response.body().deepCopy();
        if (response.status() >= 300) {
            List<String> causes = body.at("/details/causes").valueStream()
                    .map(cause -> cause.path("field").asText() + "|" + cause.path("reason").asText() + "|"
                            + cause.path("message").asText())
                    .sorted().toList();
            return new Outcome(response.status(), causes.isEmpty() ? body.path("message").asText() : "", causes,
                    response.warnings(), Json.object(), List.of());
        }
        ObjectNode metadata = body.withObject("/metadata");
        List<JsonNode> owners = metadata.path("managedFields").valueStream()
                .<JsonNode>map(owner -> ((ObjectNode) owner).without(List.of("time", "apiVersion", "fieldsType")))
                .sorted(Comparator.comparing(owner -> owner.path("manager").asText() + owner.path("subresource")))
                .toList();
        metadata.remove(List.of("uid", "resourceVersion", "creationTimestamp", "deletionTimestamp", "managedFields",
                "namespace"));
        body.remove(List.of("apiVersion", "details"));
        return new Outcome(response.status(), "", List.of(), response.warnings(), body, owners);
    }

    boolean accepted() {
        return status >= 200 && status < 300;
    }
}
