package dev.highlander.controlplane.apiserver.expressions;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A custom resource's object or map as a CEL value, with lazily converted fields. */
final class TypedObject extends AbstractMap<String, Object> {
    private final JsonNode object;
    private final Schema schema;
    /** Maps escaped CEL names to JSON property names. A null field counts as absent. */
    private final Map<String, String> names = new LinkedHashMap<>();

    TypedObject(JsonNode object, Schema schema) {
        this.object = object;
        this.schema = schema;
        boolean struct = schema.type() != Schema.Type.MAP;
        object.forEachEntry((name, value) -> {
            if (!struct || !value.isNull()) {
                String spelled = struct ? PropertyNames.escape(name) : name;
                names.put(spelled == null ? name : spelled, name);
                if (struct && PropertyNames.isReserved(name)) {
                    names.put(name, name);
                }
            }
        });
    }

    /** Compares all fields, including those that are null or that the schema does not declare. */
    boolean sameAs(TypedObject other) {
        return object.size() == other.object.size() && object.propertyStream().allMatch(field -> {
            String name = field.getKey();
            return other.object.has(name) && Operators.equal(value(name), other.value(name));
        });
    }

    /** Fails for a value that does not fit its schema, as {@code has} does in Kubernetes. */
    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public @Nullable Object get(@Nullable Object key) {
        String name = names.get(key);
        return name == null ? null : value(name);
    }

    @Override
    public int size() {
        return names.size();
    }

    @Override
    public Set<String> keySet() {
        return names.keySet();
    }

    @Override
    public Set<Entry<String, Object>> entrySet() {
        Map<String, Object> converted = new LinkedHashMap<>();
        names.forEach((spelled, name) -> converted.put(spelled, value(name)));
        return converted.entrySet();
    }

    private Object value(String name) {
        Schema field = schema.field(name);
        // Metadata fields have no CRD schema, so convert them untyped. Decoding has already checked them.
        return TypedValues.of(object.path(name), field == null ? schema.values() : field.custom() ? field : null);
    }
}
