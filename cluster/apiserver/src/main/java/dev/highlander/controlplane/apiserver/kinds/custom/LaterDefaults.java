package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Storage;
import dev.highlander.controlplane.apiserver.schema.Defaulter;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The defaults that a definition got after objects of it had been kept: these objects have them filled in when they are read.
 *
 * <p>Objects of a definition that is still as it was made have all of them from their creation, and are sent as they are kept.
 */
public final class LaterDefaults {
    private LaterDefaults() {}

    /** The kinds of a definition, with a way out of the store that fills in what may be missing there. */
    public static List<Kind> in(ObjectNode definition, List<Kind> kinds) {
        if (Metadata.of(definition).generation() <= 1) {
            return kinds;
        }
        return kinds.stream().map(kind -> hasDefaults(schema(definition, kind)) ? filling(kind) : kind).toList();
    }

    private static JsonNode schema(ObjectNode definition, Kind kind) {
        for (JsonNode version : definition.at("/spec/versions")) {
            if (version.path("name").asText().equals(kind.version())) {
                return version.at("/schema/openAPIV3Schema");
            }
        }
        return MissingNode.getInstance();
    }

    private static boolean hasDefaults(JsonNode schema) {
        return schema.isObject() && (schema.has("default") || hasDefaults(schema.path("items"))
                || hasDefaults(schema.path("additionalProperties"))
                || schema.path("properties").valueStream().anyMatch(LaterDefaults::hasDefaults));
    }

    private static Kind filling(Kind kind) {
        Storage kept = kind.storage();
        UnaryOperator<ObjectNode> before = kept.fromStorage();
        Storage storage = new Storage(kept.collection(), kept.groupVersion(), kept.toStorage(), object -> {
            ObjectNode read = before.apply(object);
            Defaulter.fill(kind.schema(), read);
            return read;
        });
        return new Kind(kind.groupVersion(), kind.names(), kind.scope(), kind.verbs(), kind.subresources(),
                kind.schema(), kind.strategy(), kind.printer(), kind.selectableFields(), kind.scale(), kind.nameRule(),
                storage, kind.custom());
    }
}
