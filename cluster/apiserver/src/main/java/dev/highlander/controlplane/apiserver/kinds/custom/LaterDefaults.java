package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Storage;
import dev.highlander.controlplane.apiserver.schema.Normalizer;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Applies a CRD's current schema to stored custom resources on read: fills in new defaults and prunes removed fields.
 *
 * <p>If the CRD has never changed, its objects already conform and are served as stored.
 */
public final class LaterDefaults {
    private LaterDefaults() {}

    /** Returns the CRD's kinds with defaulting and pruning added to their conversion from storage. */
    public static List<Kind> in(ObjectNode definition, List<Kind> kinds) {
        if (Metadata.of(definition).generation() <= 1) {
            return kinds;
        }
        return kinds.stream().map(LaterDefaults::conforming).toList();
    }

    private static Kind conforming(Kind kind) {
        Storage kept = kind.storage();
        Storage storage = new Storage(kept.collection(), kept.groupVersion(), kept.toStorage(),
                new Conforming(kept.fromStorage(), kind.schema()));
        return new Kind(kind.groupVersion(), kind.names(), kind.scope(), kind.verbs(), kind.subresources(),
                kind.schema(), kind.strategy(), kind.printer(), kind.selectableFields(), kind.scale(), kind.nameRule(),
                storage, kind.custom());
    }

    /** Converts and then applies the schema, preserving batching for conversion webhooks. */
    private record Conforming(UnaryOperator<ObjectNode> converter, Schema schema) implements Storage.Together {
        @Override
        public ObjectNode apply(ObjectNode object) {
            return all(List.of(object)).getFirst();
        }

        @Override
        public List<ObjectNode> all(List<ObjectNode> objects) {
            List<ObjectNode> read = converter instanceof Storage.Together together
                    ? together.all(objects)
                    : objects.stream().map(converter).toList();
            read.forEach(object -> Normalizer.conform(schema, object));
            return read;
        }
    }
}
