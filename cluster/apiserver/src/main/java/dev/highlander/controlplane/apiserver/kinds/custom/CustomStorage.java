package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Storage;
import dev.highlander.controlplane.apiserver.schema.Normalizer;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Converts the objects of one CRD to and from its storage version, as Kubernetes does.
 *
 * <ul>
 * <li>After each conversion, in either direction, the object is pruned by the schema of the target version.
 * <li>Before a stored object is converted or served, it is pruned and defaulted by the current schema of the version that it was stored in.
 * </ul>
 */
final class CustomStorage {
    private final String collection;
    private final GroupVersion stored;
    private final Map<String, Schema> schemas;
    private final VersionConverter converter;
    /** If a CRD has one version and has never changed, its objects conform already. */
    private final boolean servedAsStored;

    /** {@code schemas} has all versions by their apiVersion, also those that are not served. */
    CustomStorage(ObjectNode definition, GroupVersion stored, Map<String, Schema> schemas, VersionConverter converter) {
        this.collection = definition.at("/spec/names/plural").asText() + "." + stored.group();
        this.stored = stored;
        this.schemas = Map.copyOf(schemas);
        this.converter = converter;
        this.servedAsStored = schemas.size() == 1 && Metadata.of(definition).generation() <= 1;
    }

    Schema schema(GroupVersion version) {
        return Objects.requireNonNull(schemas.get(version.apiVersion()));
    }

    Storage of(GroupVersion served) {
        return servedAsStored
                ? Storage.same(collection, stored)
                : new Storage(collection, stored, this::toStorage, new FromStorage(served));
    }

    private ObjectNode toStorage(ObjectNode object) {
        // A converted object may share its fields with the original, which pruning must not change.
        return hasVersion(object, stored) ? object : convert(List.of(object.deepCopy()), stored).getFirst();
    }

    private List<ObjectNode> convert(List<ObjectNode> objects, GroupVersion target) {
        List<ObjectNode> others = objects.stream().filter(object -> !hasVersion(object, target)).toList();
        if (others.isEmpty()) {
            return objects;
        }
        List<ObjectNode> converted = converter.convert(others, target.apiVersion());
        converted.forEach(object -> Normalizer.prune(schema(target), object));
        Iterator<ObjectNode> next = converted.iterator();
        return objects.stream().map(object -> hasVersion(object, target) ? object : next.next()).toList();
    }

    private static boolean hasVersion(ObjectNode object, GroupVersion version) {
        return object.path("apiVersion").asText().equals(version.apiVersion());
    }

    private final class FromStorage implements Storage.Together {
        private final GroupVersion served;

        FromStorage(GroupVersion served) {
            this.served = served;
        }

        @Override
        public ObjectNode apply(ObjectNode object) {
            return all(List.of(object)).getFirst();
        }

        @Override
        public List<ObjectNode> all(List<ObjectNode> objects) {
            for (ObjectNode object : objects) {
                Schema schema = schemas.get(object.path("apiVersion").asText());
                if (schema != null) {
                    Normalizer.conform(schema, object);
                }
            }
            return convert(objects, served);
        }
    }
}
