package dev.highlander.controlplane.apiserver.tables;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.tables.GoTypes.Field;
import dev.highlander.controlplane.apiserver.tables.GoTypes.GoType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Derives from Go's struct tags what OpenAPI does not tell: how JSON shows an empty field, and protobuf's field numbers. */
final class StructTables {
    private static final String META = "k8s.io.apimachinery.pkg.apis.meta.v1.";
    private static final Map<Integer, String> TIMESTAMP = Map.of(1, "seconds int64", 2, "nanos int32");
    /** The messages that Kubernetes encodes by hand. Their structs have no tags. */
    private static final Map<String, Map<Integer, String>> HAND_ENCODED = Map.of(META + "Time", TIMESTAMP,
            META + "MicroTime", TIMESTAMP, "k8s.io.apimachinery.pkg.api.resource.Quantity", Map.of(1, "string string"));
    /** The structs whose zero value is null in JSON. */
    private static final Set<String> NULL_IF_ZERO = Set.of(META + "Time", META + "MicroTime",
            "k8s.io.apimachinery.pkg.runtime.RawExtension");

    /**
     * Fields that Highlander's releases have given another shape than Go's. They keep it, because a stored pod template
     * or an immutable field would otherwise differ from its unchanged manifest, and a stored policy's {@code has} would
     * give another result for a TokenRequest.
     */
    private static final Map<String, String> RELEASED_SHAPES = Map.of("LocalObjectReference.name", "value",
            "GRPCAction.service", "value", "ProjectedVolumeSource.sources", "", "TypedLocalObjectReference.apiGroup",
            "pointer", "TypedObjectReference.apiGroup", "pointer", "AzureFilePersistentVolumeSource.secretNamespace",
            "pointer", "CSINodeDriver.topologyKeys", "", "ResourcePolicyRule.namespaces", "",
            "TokenRequestSpec.boundObjectRef", "", "TokenRequestSpec.expirationSeconds", "pointer");

    private final GoTypes types;
    private final JsonNode definitions;
    private final Map<String, Map<Integer, String>> messages = new TreeMap<>(HAND_ENCODED);

    StructTables(GoTypes types, JsonNode definitions) {
        this.types = types;
        this.definitions = definitions;
    }

    /** The content of {@code shapes.json}. */
    JsonNode shapes() {
        Map<String, Map<String, Set<String>>> shapes = new TreeMap<>();
        definitions.forEachEntry((name, definition) -> {
            if (definition.has("properties")) {
                addShapes(types.struct(name), shapes.computeIfAbsent(name, _ -> new TreeMap<>()));
            }
        });
        shapes.values().removeIf(Map::isEmpty);
        return Json.mapper().valueToTree(shapes);
    }

    private static void addShapes(GoType struct, Map<String, Set<String>> fieldsByShape) {
        String owner = struct.name().replaceFirst(".*\\.", "");
        for (Field field : struct.fields()) {
            String shape = RELEASED_SHAPES.getOrDefault(owner + "." + field.jsonName(), shape(field));
            if (field.isInline()) {
                addShapes(field.type(), fieldsByShape);
            } else if (!shape.isEmpty()) {
                fieldsByShape.computeIfAbsent(shape, _ -> new TreeSet<>()).add(field.jsonName());
            }
        }
    }

    /** Empty for the usual case, a field that is left out when it is empty. */
    private static String shape(Field field) {
        if (field.tag("json").contains("omitzero")) {
            return "";
        }
        GoType type = field.type();
        if (type.kind() == GoTypes.STRUCT) {
            return NULL_IF_ZERO.contains(type.name()) ? "null" : "value";
        }
        if (field.tag("json").contains("omitempty")) {
            return type.kind() == GoTypes.POINTER && type.element().kind() != GoTypes.STRUCT ? "pointer" : "";
        }
        return Set.of(GoTypes.POINTER, GoTypes.SLICE, GoTypes.MAP).contains(type.kind()) ? "null" : "value";
    }

    /** The content of {@code messages.json}: every message that a request can contain. */
    JsonNode messages() {
        Map<String, String> packages = new TreeMap<>();
        definitions.forEachEntry((name, definition) -> {
            JsonNode group = definition.at("/x-kubernetes-group-version-kind/0/group");
            if (name.endsWith(".DeleteOptions")) {
                addMessage(types.struct(name));
            } else if (group.isTextual() && !name.startsWith("io.k8s.apimachinery.")) {
                packages.put(group.asText(), addMessage(types.struct(name)).replaceFirst("\\.\\w+\\.\\w+$", ""));
            }
        });
        messages.replaceAll((_, fields) -> new TreeMap<>(fields));
        return Json.mapper().valueToTree(new TreeMap<>(Map.of("groups", packages, "messages", messages)));
    }

    /** Adds a message and those of its fields, and returns its name. */
    private String addMessage(GoType type) {
        String name = type.name().replace('-', '_');
        Map<Integer, String> fields = new HashMap<>();
        if (messages.putIfAbsent(name, fields) != null) {
            return name;
        }
        if (type.kind() == GoTypes.SLICE) {
            fields.put(1, "items " + notation(type));
            return name;
        }
        for (Field field : type.fields()) {
            List<String> tag = field.tag("protobuf");
            if (tag.size() > 1) {
                fields.put(Integer.valueOf(tag.get(1)),
                        fieldName(field) + " " + notation(field.type()) + (field.isInline() ? " inline" : ""));
            }
        }
        return name;
    }

    private static String fieldName(Field field) {
        if (field.jsonName().isEmpty() || field.jsonName().equals("-")) {
            return Character.toLowerCase(field.name().charAt(0)) + field.name().substring(1);
        }
        return field.jsonName();
    }

    private String notation(GoType type) {
        return switch (type.kind()) {
            case GoTypes.BOOL -> "bool";
            case GoTypes.INT32 -> "int32";
            case GoTypes.INT64 -> "int64";
            case GoTypes.FLOAT64 -> "double";
            case GoTypes.STRING -> "string";
            case GoTypes.POINTER -> notation(type.element());
            case GoTypes.STRUCT -> "@" + addMessage(type);
            case GoTypes.SLICE -> type.element().kind() == GoTypes.BYTE ? "bytes" : "*" + notation(type.element());
            case GoTypes.MAP -> {
                // A protobuf map cannot hold lists, so a message wraps them.
                String value = notation(type.element());
                yield "map:string:" + (value.startsWith("*") ? "@" + addMessage(type.element()) : value);
            }
            default -> throw new IllegalArgumentException("no protobuf type is known for Go's kind " + type.kind());
        };
    }
}
