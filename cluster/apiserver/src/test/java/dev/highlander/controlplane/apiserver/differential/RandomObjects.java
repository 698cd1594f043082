package dev.highlander.controlplane.apiserver.differential;

import static dev.highlander.controlplane.apiserver.differential.RandomSchemas.parse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import java.util.List;
import java.util.Map;

/** Generates values for the schemas of {@link RandomSchemas}. "Valid" ones ignore rules and junctors on containers. */
final class RandomObjects {
    private static final JsonNode ANY_TYPE = parse("{of: [null, null, a, 1, 1.5, true, [], [a], {}, {z: 1}]}")
            .path("of");
    private static final ObjectNode FREE_FORM = parse("{example: [1, a, null, [b], {y: null}, {y: 1, x: 2}]}");

    private final Choices choices;

    /** How an object is written: the chance of a wrong value at each node, and of a null for each absent field. */
    record Style(int faults, int nulls) {
        static final Style PLAIN = new Style(0, 0);
        /** Go writes nil slices, maps and pointers and zero times as null. */
        static final Style GO = new Style(0, 60);
        static final Style FAULTY = new Style(20, 20);
    }

    RandomObjects(Choices choices) {
        this.choices = choices;
    }

    JsonNode valid(JsonNode schema) {
        return value(schema, Style.PLAIN);
    }

    JsonNode value(JsonNode schema, Style style) {
        boolean fault = choices.percent(style.faults());
        if (fault && choices.percent(25)) {
            return choices.item(ANY_TYPE);
        }
        if (schema.has("example")) {
            List<JsonNode> alike = RandomSchemas.SCALARS.stream()
                    .filter(other -> other.path("type").equals(schema.path("type"))).toList();
            return choices.item((fault ? choices.of(alike) : schema).path("example"));
        }
        return schema.has("items") ? list(schema, style, fault) : object(schema, style, fault);
    }

    /** A copy in which about one value has been replaced, added, removed or moved. */
    JsonNode edited(JsonNode schema, JsonNode value, Style style) {
        if (value instanceof ObjectNode object && !schema.has("example") && choices.percent(90)) {
            List<String> names = schema.has("properties")
                    ? schema.path("properties").propertyStream().map(Map.Entry::getKey).toList()
                    : List.of("k", "l.x", "m");
            String name = choices.of(names);
            JsonNode inner = schema.has("properties") ? schema.path("properties").path(name) : values(schema);
            ObjectNode copy = object.deepCopy();
            return choices.percent(15) ? copy.without(name) : copy.set(name, edited(inner, object.path(name), style));
        }
        if (value instanceof ArrayNode list && schema.has("items") && !list.isEmpty() && choices.percent(85)) {
            ArrayNode copy = list.deepCopy();
            int index = choices.between(0, list.size() - 1);
            switch (choices.between(0, 4)) {
                case 0 -> copy.add(copy.remove(0));
                case 1 -> copy.remove(index);
                case 2 -> copy.insert(index, value(schema.path("items"), style));
                default -> copy.set(index, edited(schema.path("items"), list.get(index), style));
            }
            return copy;
        }
        return value(schema, style);
    }

    private ArrayNode list(JsonNode schema, Style style, boolean fault) {
        ArrayNode list = Json.object().arrayNode();
        boolean unique = !fault && !schema.path(RandomSchemas.LIST_TYPE).asText("atomic").equals("atomic");
        int size = size(schema.path("minItems"), schema.path("maxItems"), fault);
        for (int tries = 0; list.size() < size && tries < 12; tries++) {
            JsonNode item = value(schema.path("items"), style);
            if (!unique || list.valueStream().noneMatch(other -> identity(other).equals(identity(item)))) {
                list.add(item);
            }
        }
        if (fault && !list.isEmpty() && choices.percent(50)) {
            list.add(list.get(0).deepCopy());
        }
        return list;
    }

    private static JsonNode identity(JsonNode item) {
        return item.has("name") ? item.path("name") : item;
    }

    private ObjectNode object(JsonNode schema, Style style, boolean fault) {
        ObjectNode object = schema.has(RandomSchemas.EMBEDDED) ? embedded(style) : Json.object();
        for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
            boolean required = schema.path("required").valueStream()
                    .anyMatch(name -> name.asText().equals(property.getKey()));
            if ((required && !fault) || choices.percent(70)) {
                object.set(property.getKey(), value(property.getValue(), style));
            } else if (choices.percent(style.nulls())) {
                object.putNull(property.getKey());
            }
        }
        if (schema.has("additionalProperties")) {
            int size = size(schema.path("minProperties"), schema.path("maxProperties"), fault);
            for (String key : List.of("k", "l.x", "m").subList(0, size)) {
                object.set(key, choices.percent(style.nulls() / 4) ? NullNode.instance : value(values(schema), style));
            }
        } else if (schema.has(RandomSchemas.PRESERVE) ? choices.percent(60) : fault) {
            object.set("z", value(FREE_FORM, Style.PLAIN));
        }
        return object;
    }

    private static JsonNode values(JsonNode map) {
        return map.get("additionalProperties") instanceof ObjectNode values ? values : FREE_FORM;
    }

    private int size(JsonNode least, JsonNode most, boolean fault) {
        return fault
                ? choices.between(0, 3)
                : choices.between(least.asInt(0), Math.max(least.asInt(0), Math.min(3, most.asInt(3))));
    }

    private ObjectNode embedded(Style style) {
        ObjectNode object = parse("{apiVersion: v1, kind: Pod}");
        object.setAll(parse(choices.of("{}", "{metadata: {name: a, labels: {k: v}}}", "{metadata: {}}",
                style.nulls() > 0 ? "{metadata: {creationTimestamp: null, labels: null}}" : "{apiVersion: apps/v1}")));
        if (choices.percent(3 * style.faults())) {
            object.setAll(parse(choices.of("{kind: ''}", "{kind: a_b}", "{kind: null}", "{kind: 1}",
                    "{apiVersion: a/b/c}", "{apiVersion: ''}", "{metadata: {name: a/b}}", "{metadata: {name: ..}}",
                    "{metadata: {namespace: A, generateName: 'a%'}}", "{metadata: {labels: {'a b': c}}}",
                    "{metadata: {labels: {a: 1}}}", "{metadata: {unknown: 1, annotations: {}}}", "{metadata: null}",
                    "{metadata: {finalizers: ['a b'], generation: -1}}",
                    "{metadata: {ownerReferences: [{name: a}]}}")));
        }
        return object;
    }
}
