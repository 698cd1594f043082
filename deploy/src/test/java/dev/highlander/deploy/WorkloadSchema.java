package dev.highlander.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.internal.Copies;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Map;
import java.util.Set;

/**
 * The JSON schema of what may stand under {@code workloads} in the chart's values, made of the schemas of our custom resources: so Helm
 * refuses a typo before anything is installed.
 *
 * <p>In a configuration file a number is a fine text, and an entry has a name, perhaps a namespace, and perhaps no image because its spec is
 * elsewhere.
 */
final class WorkloadSchema {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    /** What says nothing to a validator of JSON schemas, or something else than in a definition. */
    private static final Set<String> LEFT_OUT = Set.of("default", "format", "description");

    private WorkloadSchema() {}

    /** Definitions by name; {@code workloads} is the whole. */
    static ObjectNode definitions() {
        ObjectNode all = JSON.objectNode();
        ObjectNode lists = JSON.objectNode();
        for (WorkloadKind kind : WorkloadKind.values()) {
            lists.putObject(kind.configList()).put("type", "array").set("items", entry(kind, all));
        }
        ObjectNode whole = JSON.objectNode().put("type", "object").put("additionalProperties", false);
        whole.set("properties", lists);
        ObjectNode definitions = JSON.objectNode();
        definitions.set("workloads", whole);
        definitions.setAll(all);
        return definitions;
    }

    private static ObjectNode entry(WorkloadKind kind, ObjectNode shared) {
        JsonNode definition = new KubernetesSerialization().convertValue(CustomResources.definitions().stream()
                .filter(each -> each.getMetadata().getName().startsWith(kind.plural() + ".")).findFirst().orElseThrow(),
                JsonNode.class);
        JsonNode spec = definition.at("/spec/versions/0/schema/openAPIV3Schema/properties/spec");
        ObjectNode properties = JSON.objectNode();
        properties.putObject("name").put("type", "string");
        properties.putObject("namespace").put("type", "string");
        properties.putObject("workloadCRDRef").put("type", "object");
        if (kind == WorkloadKind.PROCESS) {
            properties.putObject("copies").put("type", "integer").put("minimum", 1).put("maximum", Copies.MAX);
        }
        for (Map.Entry<String, JsonNode> property : spec.get("properties").properties()) {
            JsonNode schema = relaxed(property.getValue());
            // Most are the same in all kinds.
            JsonNode known = shared.get(property.getKey());
            if (known == null && schema.size() > 1) {
                shared.set(property.getKey(), schema);
                known = schema;
            }
            properties.set(property.getKey(), schema.equals(known)
                    ? JSON.objectNode().put("$ref", "#/$defs/" + property.getKey())
                    : schema);
        }
        ObjectNode entry = JSON.objectNode().put("type", "object").put("additionalProperties", false);
        entry.putArray("required").add("name");
        entry.putObject("if").putArray("required").add("workloadCRDRef");
        entry.putObject("then");
        ObjectNode own = entry.putObject("else").set("anyOf", spec.get("anyOf"));
        if (kind == WorkloadKind.CRON_JOB) {
            own.putArray("required").add("schedule");
        }
        entry.set("properties", properties);
        return entry;
    }

    private static JsonNode relaxed(JsonNode schema) {
        if (!(schema instanceof ObjectNode object)) {
            return schema;
        }
        ObjectNode relaxed = JSON.objectNode();
        object.properties().forEach(member -> {
            String name = member.getKey();
            JsonNode value = member.getValue();
            if (name.equals("type") && value.asText().equals("string")) {
                relaxed.putArray("type").add("string").add("number").add("boolean");
            } else if (name.equals("properties")) {
                ObjectNode properties = relaxed.putObject(name);
                value.properties().forEach(property -> properties.set(property.getKey(), relaxed(property.getValue())));
                relaxed.put("additionalProperties", false);
            } else if (!LEFT_OUT.contains(name) && !name.startsWith("x-kubernetes-")) {
                relaxed.set(name, relaxed(value));
            }
        });
        return relaxed;
    }
}
