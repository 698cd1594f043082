package dev.highlander.controlplane.apiserver.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.differential.RandomObjects.Style;
import dev.highlander.controlplane.apiserver.differential.Step.Action;
import dev.highlander.controlplane.apiserver.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Generates the requests of one seed: a schema, the life of an object under it, a revised schema, more writes, and the
 * object's deletion. The requests depend on no response, so that a server's responses can be recorded and replayed.
 */
final class Scenario {
    private static final int WRITES_PER_SCHEMA = 8;

    private final Choices choices;
    private final RandomSchemas schemas;
    private final RandomObjects objects;
    private final String name;
    private final ObjectNode subresources = Json.object();
    private final List<Step> steps = new ArrayList<>();
    private ObjectNode schema;
    /** What the object probably holds, if the writes so far were accepted. */
    private ObjectNode content = Json.object();

    private Scenario(long seed) {
        choices = new Choices(seed);
        schemas = new RandomSchemas(choices);
        objects = new RandomObjects(choices);
        name = name(seed);
        if (choices.percent(75)) {
            subresources.putObject("status");
        }
        if (choices.percent(35)) {
            subresources.putObject("scale").put("specReplicasPath", ".spec.replicas")
                    .put("statusReplicasPath", ".status.replicas").put("labelSelectorPath", ".status.selector");
        }
        schema = schemas.root(subresources.has("scale"));
    }

    static List<Step> steps(long seed) {
        return new Scenario(seed).generate();
    }

    static String name(long seed) {
        return "w" + seed;
    }

    private List<Step> generate() {
        define();
        content = generated(Style.GO);
        steps.add(new Step(Action.CREATE, "", "", whole(content)));
        steps.add(new Step(Action.CREATE_IF_ABSENT, "", "", whole(generated(Style.PLAIN))));
        steps.add(new Step(Action.CREATE_IF_ABSENT, "", "", whole(generated(Style.PLAIN))));
        writes();
        schema = schemas.revised(schema);
        define();
        steps.add(new Step(Action.GET, "", "", Json.object()));
        steps.add(new Step(Action.MERGE_PATCH, "", "", RandomSchemas.parse("{metadata: {labels: {k: v}}}")));
        writes();
        steps.add(new Step(Action.STRATEGIC_PATCH, "", "", Json.object()));
        steps.add(new Step(Action.DELETE, "", "", Json.object()));
        steps.add(new Step(Action.MERGE_PATCH, "", "", RandomSchemas.parse("{metadata: {finalizers: null}}")));
        return steps;
    }

    private void define() {
        ObjectNode version = Json.object().put("name", "v1").put("served", true).put("storage", true);
        version.set("subresources", subresources);
        version.putObject("schema").set("openAPIV3Schema", schema);
        steps.add(new Step(Action.DEFINE, "", "", version));
        for (String validation : List.of("Warn", choices.of("Warn", "Ignore", "Strict"))) {
            ObjectNode object = whole(generated(Style.FAULTY));
            object.withObject("/metadata").put("name", choices.of("w", "other"));
            steps.add(new Step(Action.CREATE, "", "&dryRun=All&fieldValidation=" + validation, object));
        }
    }

    private void writes() {
        for (int i = 0; i < WRITES_PER_SCHEMA; i++) {
            if (subresources.has("scale") && choices.percent(20)) {
                scale();
            } else {
                write(choices.percent(30) ? "status" : "spec");
            }
        }
    }

    private void write(String part) {
        Style style = choices.of(List.of(Style.PLAIN, Style.GO, Style.GO, Style.FAULTY));
        String subresource = subresources.has(part) && choices.percent(90) ? "/status" : "";
        JsonNode partSchema = schema.path("properties").path(part);
        ObjectNode next = content.deepCopy();
        next.set(part, objects.edited(partSchema, content.path(part), style));
        steps.add(switch (choices.between(0, 5)) {
            case 0, 1 -> new Step(Action.UPDATE, subresource, "", whole(next));
            case 2 -> new Step(Action.MERGE_PATCH, subresource, "", mergePatch(content, next));
            case 3 -> new Step(Action.JSON_PATCH, subresource, "", jsonPatch(part, next));
            default -> {
                ObjectNode applied = whole(Json.object().set(part,
                        choices.percent(50) ? next.path(part) : objects.value(partSchema, style)));
                applied.withObject("/metadata").remove(List.of("finalizers", "creationTimestamp"));
                yield new Step(Action.APPLY, subresource,
                        "&fieldManager=" + choices.of("one", "one", "two") + "&force=" + choices.percent(70), applied);
            }
        });
        if (style.faults() == 0) {
            content = next;
        }
    }

    private void scale() {
        ObjectNode scale = Json.object().put("apiVersion", "autoscaling/v1").put("kind", "Scale");
        scale.putObject("metadata").put("name", name);
        scale.putObject("spec").put("replicas", choices.between(-1, 5));
        Action action = choices.of(List.of(Action.GET, Action.UPDATE, Action.MERGE_PATCH, Action.APPLY));
        steps.add(new Step(action, "/scale",
                action == Action.APPLY ? "&fieldManager=scaler&force=" + choices.percent(70) : "", scale));
    }

    private ObjectNode generated(Style style) {
        ObjectNode generated = Json.object();
        for (String part : List.of("spec", "status")) {
            if (choices.percent(part.equals("spec") ? 95 : 60)) {
                generated.set(part, objects.value(schema.path("properties").path(part), style));
            }
        }
        return choices.percent(style.faults()) ? generated.put("z", 1) : generated;
    }

    private ObjectNode whole(ObjectNode parts) {
        ObjectNode object = Json.object().put("apiVersion", ScenarioRunner.GROUP + "/v1").put("kind", "Widget");
        object.putObject("metadata").put("name", name).putNull("creationTimestamp").putArray("finalizers")
                .add("example.com/hold");
        return object.setAll(parts);
    }

    private static JsonNode mergePatch(JsonNode from, JsonNode to) {
        if (!from.isObject() || !to.isObject()) {
            return to;
        }
        ObjectNode patch = Json.object();
        from.propertyStream().map(Map.Entry::getKey).filter(field -> !to.has(field)).forEach(patch::putNull);
        to.forEachEntry((field, value) -> {
            if (!value.equals(from.get(field))) {
                patch.set(field, mergePatch(from.path(field), value));
            }
        });
        return patch;
    }

    private ArrayNode jsonPatch(String part, ObjectNode next) {
        ArrayNode patch = next.arrayNode();
        mergePatch(content.path(part), next.path(part)).fieldNames().forEachRemaining(field -> {
            ObjectNode operation = patch.addObject().put("path", "/" + part + "/" + field);
            if (next.path(part).has(field)) {
                operation.put("op", choices.of("add", "add", "replace")).set("value", next.path(part).path(field));
            } else {
                operation.put("op", "remove");
            }
        });
        if (patch.isEmpty() || !content.has(part)) {
            patch.removeAll().addObject().put("op", "add").put("path", "/" + part).set("value", next.path(part));
        }
        return patch;
    }
}
