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
 * Applies a definition's later changes to the objects that were stored before: when they are read, new defaults are filled in, and
 * fields that the schema has lost are pruned.
 *
 * <p>Objects of a definition that was never changed already have that form, and are sent as they are stored.
 */
public final class LaterDefaults {
    private LaterDefaults() {}

    /** The kinds of a definition, with a way out of the store that applies the present schema. */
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

    /** Keeps a conversion webhook's batches. */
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
