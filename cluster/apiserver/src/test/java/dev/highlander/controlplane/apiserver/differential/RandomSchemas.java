package dev.highlander.controlplane.apiserver.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.schema.RawDocuments;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Generates structural schemas, and later revisions of them. A few are invalid, which both servers must notice. */
final class RandomSchemas {
    static final String LIST_TYPE = "x-kubernetes-list-type";
    static final String LIST_KEYS = "x-kubernetes-list-map-keys";
    static final String PRESERVE = "x-kubernetes-preserve-unknown-fields";
    static final String EMBEDDED = "x-kubernetes-embedded-resource";
    static final List<JsonNode> SCALARS = scalars();

    private static final String MAP_TYPE = "x-kubernetes-map-type";
    private static final String RULES = "x-kubernetes-validations";
    private static final List<String> NAMES = List.of("a", "b", "c", "d-e");

    private final Choices choices;
    private final RandomObjects objects;

    RandomSchemas(Choices choices) {
        this.choices = choices;
        this.objects = new RandomObjects(choices);
    }

    /** The schema of a whole custom resource. */
    ObjectNode root(boolean scalable) {
        ObjectNode root = Json.object().put("type", "object");
        ObjectNode properties = root.putObject("properties");
        properties.set("spec", struct(3, true));
        properties.set("status", struct(2, true));
        if (scalable) {
            root.withObject("/properties/spec/properties").set("replicas", scalar("integer", true));
            root.withObject("/properties/status/properties").set("replicas", scalar("integer", true));
            root.withObject("/properties/status/properties").set("selector", scalar("string", true));
        }
        if (choices.percent(8)) {
            root.put(PRESERVE, true);
        }
        if (choices.percent(10) && !properties.path("status").has("required")) {
            root.withObject("/properties/status").putObject("default");
        }
        constrainRoot(root);
        return root;
    }

    /** A revision that is mostly stricter, and sometimes adds, removes or retypes a field. */
    ObjectNode revised(ObjectNode root) {
        ObjectNode revised = root.deepCopy();
        revise(revised.withObject("/properties/spec"), true);
        revise(revised.withObject("/properties/status"), true);
        constrainRoot(revised);
        return revised;
    }

    private void constrainRoot(ObjectNode root) {
        if (choices.percent(15)) {
            root.putArray("required").add("spec");
        }
        if (choices.percent(4)) {
            root.withObject("/properties").set("metadata",
                    parse("{type: object, properties: {name: {type: string, "
                            + choices.of("maxLength: 3", "pattern: ^w")
                            + "}}}"));
        }
        if (choices.percent(10)) {
            root.withArray(RULES).addObject().put("rule", choices.of("self.metadata.name.startsWith('w')",
                    "has(self.spec)", "!has(oldSelf.status) || has(self.status)", "self.spec == oldSelf.spec"));
        }
    }

    /** {@code correlated} is false below a list whose items have no keys, where rules cannot use {@code oldSelf}. */
    private ObjectNode any(int depth, boolean correlated) {
        ObjectNode schema = switch (depth == 0 ? 0 : choices.between(0, 15)) {
            case 8, 9 -> struct(depth - 1, correlated);
            case 10 -> map(depth - 1, correlated);
            case 11, 12, 13, 14 -> list(depth - 1, correlated);
            case 15 -> opaque();
            default -> scalar(choices.of(SCALARS).path("type").asText(), correlated);
        };
        if (choices.percent(15)) {
            schema.put("nullable", true);
        }
        if (choices.percent(schema.has("example") ? 20 : 5)) {
            schema.set("default", objects.valid(schema));
        }
        return schema;
    }

    private ObjectNode scalar(String type, boolean correlated) {
        List<JsonNode> fitting = SCALARS.stream().filter(scalar -> scalar.path("type").asText().equals(type)
                && (correlated || !scalar.toString().contains("oldSelf"))).toList();
        return (choices.percent(30) ? fitting.getFirst() : choices.of(fitting)).deepCopy();
    }

    private ObjectNode struct(int depth, boolean correlated) {
        ObjectNode schema = Json.object().put("type", "object");
        ObjectNode properties = schema.putObject("properties");
        for (String name : NAMES.subList(0, choices.between(2, depth < 2 ? 3 : 4))) {
            properties.set(name, any(depth, correlated));
        }
        if (choices.percent(10)) {
            schema.put(PRESERVE, true);
        }
        if (choices.percent(15)) {
            schema.put(MAP_TYPE, choices.of("atomic", "granular"));
        }
        constrain(schema, 6, correlated);
        return schema;
    }

    private ObjectNode map(int depth, boolean correlated) {
        ObjectNode schema = Json.object().put("type", "object").put("maxProperties", 8);
        if (choices.percent(8)) {
            return schema.put("additionalProperties", true);
        }
        schema.set("additionalProperties", any(depth, correlated));
        if (choices.percent(20)) {
            schema.put(MAP_TYPE, "atomic");
        }
        constrain(schema, 10, correlated);
        return schema;
    }

    private ObjectNode list(int depth, boolean correlated) {
        ObjectNode schema = Json.object().put("type", "array").put("maxItems", 8);
        switch (choices.between(0, 4)) {
            case 0 -> schema.put(LIST_TYPE, "set").set("items", choices.percent(80)
                    ? scalar(choices.of("string", "integer"), false)
                    : struct(0, false).put(MAP_TYPE, "atomic"));
            case 1, 2 -> keyed(schema, struct(depth, correlated));
            case 3 -> schema.put(LIST_TYPE, "atomic").set("items", any(depth, false));
            default -> schema.set("items", any(depth, false));
        }
        constrain(schema, 10, correlated);
        return schema;
    }

    private void keyed(ObjectNode list, ObjectNode items) {
        list.put(LIST_TYPE, "map").set("items", items);
        ArrayNode keys = list.putArray(LIST_KEYS).add("name");
        items.withObject("/properties").set("name", parse("{type: string, example: [a, b, c, d]}"));
        items.withArray("required").add("name");
        items.remove(List.of("maxProperties", "minProperties"));
        if (choices.percent(35)) {
            keys.add("port");
            items.withObject("/properties").set("port", parse("{type: integer, default: 80, example: [80, 443]}"));
        }
    }

    private ObjectNode opaque() {
        ObjectNode schema = Json.object().put("type", "object").put(PRESERVE, true);
        if (choices.percent(65)) {
            schema.put(EMBEDDED, true);
            if (choices.percent(40)) {
                schema.remove(PRESERVE);
                schema.putObject("properties").set("spec", struct(0, false));
            }
        }
        return schema;
    }

    /** Adds each kind of constraint to a list, map or struct with the given chance. */
    private void constrain(ObjectNode schema, int chance, boolean correlated) {
        boolean list = schema.has("items");
        boolean struct = schema.has("properties");
        if (choices.percent(struct ? chance / 2 : chance)) {
            schema.put(list ? "minItems" : "minProperties", choices.between(1, 2));
        }
        if (choices.percent(struct ? chance / 2 : chance)) {
            schema.put(list ? "maxItems" : "maxProperties", struct ? 3 : choices.between(1, 2));
        }
        if (struct && choices.percent(3 * chance)) {
            schema.withArray("required").add(choices.of("a", "b"));
        }
        if (choices.percent(chance)) {
            schema.setAll(parse(struct
                    ? choices.of("{oneOf: [{required: [a]}, {required: [b]}]}",
                            "{anyOf: [{required: [a]}, {required: [b], properties: {b: {minLength: 2, minimum: 1}}}]}",
                            "{allOf: [{required: [a]}, {properties: {a: {maxLength: 3, maxItems: 2}}}]}",
                            "{not: {required: [a, b]}}")
                    : list
                            ? choices.of("{anyOf: [{maxItems: 1}, {minItems: 3}]}", "{not: {maxItems: 0}}",
                                    "{allOf: [{items: {minLength: 1, maximum: 5}}]}")
                            : choices.of("{required: [k]}", "{not: {required: [m]}}")));
        }
        if (choices.percent(2 * chance)) {
            ObjectNode rule = parse(struct ? structRule() : list ? listRule() : mapRule());
            if (correlated || !rule.toString().contains("oldSelf")) {
                schema.withArray(RULES).add(rule);
            }
        }
    }

    private String structRule() {
        return choices.of("{rule: 'has(self.a) || has(self.b)'}", "{rule: 'self.a == self.a', message: needs a}",
                "{rule: '!has(self.b) || has(self.a)', fieldPath: .a, reason: FieldValueRequired}",
                "{rule: 'self.?b.hasValue()', fieldPath: \"['b']\"}", "{rule: 'self == oldSelf'}",
                "{rule: '!has(oldSelf.a) || has(self.a)', message: a cannot be removed}",
                "{rule: 'oldSelf.hasValue() || has(self.a)', optionalOldSelf: true}");
    }

    private String listRule() {
        return choices.of("{rule: 'size(self) != 2'}", "{rule: 'self[0] == self[0]'}", "{rule: 'self == oldSelf'}",
                "{rule: 'self.all(x, self.exists_one(y, x == y))', message: must be unique}",
                "{rule: 'oldSelf.all(x, x in self)'}", "{rule: 'size(oldSelf + self) <= 3'}");
    }

    private String mapRule() {
        return choices.of("{rule: \"'k' in self\", fieldPath: .k}", "{rule: 'self.k == self.k'}",
                "{rule: \"self.all(key, key != 'm')\"}", "{rule: 'oldSelf.all(key, key in self)'}");
    }

    private void revise(ObjectNode schema, boolean correlated) {
        if (schema.has(EMBEDDED)) {
            return;
        }
        if (schema.has("example")) {
            if (choices.percent(55)) {
                ObjectNode other = scalar(choices.percent(8) ? "string" : schema.path("type").asText(), correlated);
                if (choices.percent(15)) {
                    other.set("default", objects.valid(other));
                }
                schema.removeAll().setAll(other);
            }
            return;
        }
        schema.remove("default");
        if (schema.get("items") instanceof ObjectNode items) {
            revise(items, correlated && schema.has(LIST_KEYS));
            if (items.has("example") && items.has("type") && choices.percent(30)) {
                items.remove("nullable");
                schema.put(LIST_TYPE, choices.of("set", "set", "atomic"));
            }
        } else if (schema.get("additionalProperties") instanceof ObjectNode values) {
            revise(values, correlated);
        } else if (schema.get("properties") instanceof ObjectNode properties) {
            reviseProperties(properties, correlated);
        } else {
            return;
        }
        constrain(schema, 12, correlated);
    }

    private void reviseProperties(ObjectNode properties, boolean correlated) {
        for (Map.Entry<String, JsonNode> property : properties.properties()) {
            if (!List.of("name", "port").contains(property.getKey())) {
                revise((ObjectNode) property.getValue(), correlated);
            }
        }
        if (choices.percent(10)) {
            properties.remove("c");
        } else if (choices.percent(12)) {
            properties.set("c", any(1, correlated));
        }
    }

    static ObjectNode parse(String yaml) {
        return (ObjectNode) RawDocuments.yaml(yaml.getBytes(StandardCharsets.UTF_8));
    }

    private static List<JsonNode> scalars() {
        try {
            return RawDocuments.yaml(Sample.resource("scalars.yaml")).valueStream().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
