package dev.highlander.controlplane.apiserver.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/** Generates schema-guided edits of an object: unusual values, values from other samples, removals and duplications. */
final class Mutator {
    private static final List<String> TEXTS = List.of("", "a", "b", "A", "a_b", "a.b", "-a", " a", "a/b",
            "example.com/a",
            "/a", "../a", "*", "1", "50%", "150%", "a".repeat(64), "a".repeat(254), "10.0.0.9", "127.0.0.1", "fd00::1",
            "10.2.0.0/16", "None");
    private static final List<Long> NUMBERS = List.of(-1L, 0L, 1L, 2L, 101L, 3601L, 65_536L, 200_000L, 2_147_483_647L,
            2_147_483_648L);
    private static final List<String> QUANTITIES = List.of("-1", "0", "1", "500m", "5", "3Mi", "8Gi", "1e3", "a");
    private static final List<String> KEYS = List.of("a", "", "A b", "example.com/b", "cpu", "memory", "storage",
            "pods",
            "hugepages-1Gi", "requests.memory", "..a");

    /** Fields that the server sets or that identify the request. */
    private static final Pattern FIXED = Pattern.compile("/(apiVersion|kind|metadata/(uid|resourceVersion|managedFields"
            + "|creationTimestamp|deletionTimestamp|deletionGracePeriodSeconds|generation|selfLink|namespace))(/.*)?");

    private final Map<String, List<JsonNode>> seen = new HashMap<>();

    /**
     * A place where a value is or could be.
     *
     * @param name the field's name, with that of its type if it has one
     * @param value missing if there is none
     */
    record Slot(String pointer, String name, Schema schema, JsonNode value) {
        String parent() {
            return pointer.substring(0, pointer.lastIndexOf('/'));
        }
    }

    /** Remembers the values of a valid object, to put them into others. */
    void learn(Schema schema, ObjectNode object) {
        for (Slot slot : slots(schema, object)) {
            List<JsonNode> values = seen.computeIfAbsent(slot.name, _ -> new ArrayList<>());
            if (!slot.value.isMissingNode() && !values.contains(slot.value)) {
                values.add(slot.value);
            }
        }
    }

    static List<Slot> slots(Schema schema, ObjectNode object) {
        List<Slot> slots = new ArrayList<>();
        collect(new Slot("", "", schema, object), schema, slots);
        slots.removeIf(slot -> FIXED.matcher(slot.pointer).matches());
        return slots;
    }

    private static void collect(Slot parent, Schema enclosingSchema, List<Slot> slots) {
        // Below "items" and "additionalProperties" of a CRD the declared type is a union.
        Schema schema = parent.schema.name().contains("JSONSchemaPropsOr") ? enclosingSchema : parent.schema;
        List<Slot> children = new ArrayList<>();
        if (parent.value.isArray() && schema.items() != null) {
            for (int i = 0; i < parent.value.size(); i++) {
                children.add(
                        new Slot(parent.pointer + "/" + i, parent.name + "[]", schema.items(), parent.value.get(i)));
            }
        } else if (parent.value.isObject()) {
            Schema values = schema.values();
            fields(schema).forEach(
                    (name, field) -> children.add(child(parent, name, name + field.name() + field.type(), field)));
            if (values != null) {
                parent.value.fieldNames()
                        .forEachRemaining(key -> children.add(child(parent, key, parent.name + "{}", values)));
            }
        }
        slots.addAll(children);
        children.forEach(child -> collect(child, schema, slots));
    }

    private static Map<String, Schema> fields(Schema schema) {
        return new TreeMap<>(schema.fields());
    }

    private static Slot child(Slot parent, String key, String name, Schema schema) {
        return new Slot(parent.pointer + "/" + key.replace("~", "~0").replace("/", "~1"), name, schema,
                parent.value.path(key));
    }

    /** An edit of one slot, or one time in three of that slot and of one beside or below it. */
    ObjectNode edits(Slot slot, List<Slot> all, RandomGenerator random) {
        ObjectNode edits = Json.object();
        edit(slot, edits, random);
        if (random.nextInt(3) == 0) {
            List<Slot> near = all.stream().filter(other -> other.pointer.startsWith(slot.parent() + "/")
                    && other.parent().lastIndexOf('/') <= slot.parent().length()).toList();
            edit(pick(near, random), edits, random);
        }
        return edits;
    }

    private void edit(Slot slot, ObjectNode edits, RandomGenerator random) {
        int choice = random.nextInt(6);
        Schema values = slot.schema.values();
        if (choice == 0 && !slot.value.isMissingNode()) {
            edits.putNull(slot.pointer);
        } else if (choice < 3 && slot.value.isArray() && !slot.value.isEmpty()) {
            edits.set(slot.pointer + "/" + slot.value.size(), slot.value.get(random.nextInt(slot.value.size())));
        } else if (choice < 4 && slot.value.isObject() && values != null) {
            edits.set(child(slot, pick(KEYS, random), "", values).pointer, value(slot.name + "{}", values, random, 1));
        } else {
            edits.set(slot.pointer, value(slot.name, slot.schema, random, 0));
        }
    }

    private JsonNode value(String name, Schema schema, RandomGenerator random, int depth) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        List<JsonNode> known = new ArrayList<>(seen.getOrDefault(name, List.of()));
        schema.enumValues().forEach(word -> known.add(nodes.textNode(word)));
        if (!known.isEmpty() && random.nextInt(depth == 0 ? 5 : 3) < 2) {
            return pick(known, random);
        }
        return switch (schema.type()) {
            case STRING -> nodes.textNode(schema.format().isEmpty() || random.nextBoolean()
                    ? pick(TEXTS, random)
                    : schema.format().equals("byte") ? "YQ==" : "2025-01-02T00:00:00.000000Z");
            case INTEGER, NUMBER -> nodes.numberNode(pick(NUMBERS, random));
            case BOOLEAN -> nodes.booleanNode(random.nextInt(3) > 0);
            case QUANTITY -> nodes.textNode(pick(QUANTITIES, random));
            case INT_OR_STRING, ANY ->
                random.nextBoolean() ? nodes.numberNode(pick(NUMBERS, random)) : nodes.textNode(pick(TEXTS, random));
            case ARRAY -> random.nextInt(4) == 0 || schema.items() == null
                    ? nodes.arrayNode()
                    : nodes.arrayNode().add(value(name + "[]", schema.items(), random, depth + 1));
            case MAP -> schema.values() == null
                    ? nodes.objectNode()
                    : nodes.objectNode().set(pick(KEYS, random),
                            value(name + "{}", schema.values(), random, depth + 1));
            case OBJECT -> {
                ObjectNode object = nodes.objectNode();
                fields(schema).forEach((field, inner) -> {
                    boolean wanted = schema.required().contains(field)
                            || random.nextInt(schema.fields().size() + 1) == 0;
                    if (wanted && depth < 4 && !field.equals("managedFields")
                            && !schema.name().endsWith("ObjectMeta")) {
                        object.set(field, value(field + inner.name() + inner.type(), inner, random, depth + 1));
                    }
                });
                yield object;
            }
        };
    }

    private static <T> T pick(List<T> choices, RandomGenerator random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
