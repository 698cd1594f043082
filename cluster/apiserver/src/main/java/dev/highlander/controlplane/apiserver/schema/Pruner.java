package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Prunes a custom resource in place: removes unknown fields, and nulls in fields that are neither nullable nor
 * defaulted. The metadata of embedded resources is decoded as ObjectMeta. Each instance prunes one object.
 */
final class Pruner {
    private static final Set<String> OBJECT_FIELDS = Set.of("apiVersion", "kind", "metadata");

    private final List<String> unknown = new ArrayList<>();
    private final List<String> unknownInMetadata = new ArrayList<>();
    private final List<String> malformed = new ArrayList<>();

    /**
     * A path in two notations. Kubernetes writes a map key after a dot for a pruned field, and in brackets for an
     * embedded resource.
     */
    private record Location(FieldPath dotted, FieldPath keyed) {
        Location child(String name, boolean key) {
            return new Location(dotted.field(name), key ? keyed.key(name) : keyed.field(name));
        }

        Location index(int position) {
            return new Location(dotted.index(position), keyed.index(position));
        }
    }

    private Pruner() {}

    /** Prunes an object and returns the pruner, which holds the warnings and errors. */
    static Pruner prune(SchemaNode schema, ObjectNode object) {
        Pruner pruner = new Pruner();
        pruner.object(schema, object, new Location(FieldPath.ROOT, FieldPath.ROOT), schema.preservesUnknown());
        return pruner;
    }

    /** A warning for each unknown field, in Kubernetes' order. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        unknown.stream().sorted().forEach(path -> warnings.add(TreeReader.UNKNOWN_FIELD + " \"" + path + "\""));
        warnings.addAll(unknownInMetadata);
        return warnings;
    }

    /** The fields of embedded resources that had the wrong type and were removed. */
    List<String> malformed() {
        return malformed;
    }

    /** A list that preserves unknown fields passes that on to its items. */
    private void value(@Nullable SchemaNode schema, JsonNode value, Location path, boolean inherited) {
        boolean preserve = inherited || (schema != null && schema.preservesUnknown());
        if (value instanceof ObjectNode object) {
            object(schema, object, path, preserve);
            if (schema != null && schema.embeddedObject()) {
                embedded(schema, object, path);
            }
        } else if (value.isArray()) {
            for (int i = 0; i < value.size(); i++) {
                value(schema == null ? null : schema.items(), value.get(i), path.index(i), preserve);
            }
        }
    }

    private void object(@Nullable SchemaNode schema, ObjectNode object, Location path, boolean preserve) {
        for (Iterator<Map.Entry<String, JsonNode>> fields = object.properties().iterator(); fields.hasNext();) {
            Map.Entry<String, JsonNode> field = fields.next();
            String name = field.getKey();
            if (schema != null && schema.embeddedObject() && OBJECT_FIELDS.contains(name)) {
                continue;
            }
            SchemaNode inner = schema == null ? null : schema.child(name);
            if (inner == null) {
                if (!preserve) {
                    unknown.add(path.dotted.field(name).toString());
                    fields.remove();
                }
            } else if (field.getValue().isContainerNode()) {
                value(inner, field.getValue(), path.child(name, schema != null && schema.known(name) == null), false);
            } else if (field.getValue().isNull() && !inner.nullable() && inner.defaultValue() == null) {
                fields.remove();
            }
        }
    }

    private void embedded(SchemaNode schema, ObjectNode object, Location path) {
        for (String name : List.of("apiVersion", "kind")) {
            if (object.has(name) && !object.get(name).isTextual()) {
                reject(object, name, path, "must be a string");
            }
        }
        SchemaNode metadata = schema.known("metadata");
        if (metadata != null && object.has("metadata")) {
            try (JsonParser parser = object.get("metadata").traverse()) {
                parser.nextToken();
                TreeReader reader = new TreeReader(parser, true);
                object.set("metadata", reader.struct(metadata));
                reader.faults().forEach(fault -> unknownInMetadata
                        .add(fault.replace(" \"", " \"" + path.keyed.field("metadata") + ".")));
            } catch (DocumentException | IOException e) {
                reject(object, "metadata", path, String.valueOf(e.getMessage()));
            }
        }
    }

    private void reject(ObjectNode object, String name, Location path, String why) {
        malformed.add(
                path.keyed.field(name) + ": Invalid value: " + GoSyntax.badValue(object.remove(name)) + ": " + why);
    }
}
