package dev.highlander.controlplane.apiserver.differential;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.differential.Step.Action;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends scenarios to a server, one after another. All use one CRD and replace its schema, because kube-apiserver delays
 * every create by two seconds while a CRD is new. Runners with different lanes can share a server.
 */
final class ScenarioRunner {
    /** Stands for the lane's API group in steps and outcomes. */
    static final String GROUP = "lane.example.com";

    private static final String DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

    private final Server server;
    private final String group;
    private final String collection;
    private int revision;

    ScenarioRunner(Server server, String lane) throws IOException {
        this.server = server;
        this.group = lane + ".example.com";
        this.collection = "/apis/" + group + "/v1/namespaces/default/widgets";
        Response created = send(Action.CREATE, DEFINITIONS, RandomSchemas.parse("""
                {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.%s},
                 spec: {group: %s, scope: Namespaced, names: {plural: widgets, kind: Widget},
                  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
                """.formatted(group, group)));
        if (created.status() != 201) {
            throw new IOException("cannot create the CRD of lane " + lane + ": " + created);
        }
    }

    /** The outcome of each step, up to a rejected schema. Steps that need the object are skipped while there is none. */
    List<Outcome> run(String name, List<Step> steps) throws IOException {
        List<Outcome> outcomes = new ArrayList<>();
        String resourceVersion = "";
        for (Step step : steps) {
            if (step.action() == Action.DEFINE) {
                outcomes.add(define(step.body()));
                if (!outcomes.getLast().accepted()) {
                    break;
                }
            } else if (isSkipped(step, !resourceVersion.isEmpty())) {
                outcomes.add(Outcome.SKIPPED);
            } else {
                Response response = write(name, step, resourceVersion);
                if (response.status() < 300 && !step.query().contains("dryRun")) {
                    resourceVersion = response.body().at("/metadata/resourceVersion").asText();
                }
                outcomes.add(Outcome.of(response));
            }
        }
        return outcomes;
    }

    private static boolean isSkipped(Step step, boolean exists) {
        return switch (step.action()) {
            case DEFINE, CREATE, APPLY -> false;
            case CREATE_IF_ABSENT -> exists;
            case GET, UPDATE, MERGE_PATCH, JSON_PATCH, STRATEGIC_PATCH, DELETE -> !exists;
        };
    }

    /** A schema takes effect some time after it is accepted. The enum of an extra field shows which one is served. */
    private Outcome define(JsonNode given) throws IOException {
        String marker = "revision-" + ++revision + ".";
        ObjectNode version = given.deepCopy();
        version.withObject("/schema/openAPIV3Schema/properties/marker").put("type", "string").putArray("enum")
                .add(marker);
        ObjectNode operation = Json.object().put("op", "replace").put("path", "/spec/versions/0").set("value", version);
        Response response = send(Action.DEFINE, DEFINITIONS + "/widgets." + group, version.arrayNode().add(operation));
        if (response.status() >= 300) {
            return Outcome.of(response);
        }
        ObjectNode probe = Json.object().put("apiVersion", GROUP + "/v1").put("kind", "Widget").put("marker", "");
        probe.putObject("metadata").put("name", "probe");
        await().atMost(Duration.ofMinutes(2)).pollInSameThread().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50)).until(() -> send(Action.CREATE, collection + "?dryRun=All", probe)
                        .body().path("message").asText().contains(marker));
        return new Outcome(response.status(), "", List.of(), "", Json.object(), List.of());
    }

    private Response write(String name, Step step, String resourceVersion) throws IOException {
        JsonNode body = step.body().deepCopy();
        if (step.action() == Action.UPDATE) {
            body.withObject("/metadata").put("resourceVersion", resourceVersion);
        }
        String target = step.action().method.equals("POST") ? "" : "/" + name + step.subresource();
        String query = step.action() == Action.APPLY ? step.query().substring(1) : "fieldManager=test" + step.query();
        return send(step.action(), collection + target + "?" + query, body);
    }

    private Response send(Action action, String path, JsonNode body) throws IOException {
        String text = action == Action.GET || action == Action.DELETE ? "" : body.toString().replace(GROUP, group);
        Response response = server.send(action.method, path, action.mediaType, text.getBytes(StandardCharsets.UTF_8));
        return new Response(response.status(),
                Json.readObject(response.body().toString().replace(group, GROUP).getBytes(StandardCharsets.UTF_8)),
                response.warnings());
    }
}
