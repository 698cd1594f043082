package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.schema.Schema;
import org.jspecify.annotations.Nullable;

/** The granularity at which server-side apply tracks a value. */
enum Granularity {
    /** A scalar, or an atomic list or map. */
    WHOLE,
    /** An object or a granular map. */
    FIELDS,
    /** A list of type {@code set} or {@code map}. */
    ITEMS;

    /**
     * Returns a value's granularity.
     *
     * @param schema its schema; if null, objects are granular and lists are atomic
     * @param value the value, or null if it is missing
     */
    static Granularity of(@Nullable Schema schema, @Nullable JsonNode value) {
        if (schema == null) {
            return value != null && value.isObject() ? FIELDS : WHOLE;
        }
        return switch (schema.type()) {
            case OBJECT, MAP -> schema.atomicMap() ? WHOLE : FIELDS;
            case ARRAY -> schema.listType() == Schema.ListType.ATOMIC ? WHOLE : ITEMS;
            // Untyped content is atomic in built-in kinds, but granular in custom resources.
            case ANY -> schema.custom() && value != null && value.isObject() ? FIELDS : WHOLE;
            case STRING, INTEGER, NUMBER, BOOLEAN, INT_OR_STRING, QUANTITY -> WHOLE;
        };
    }

    /** Returns the schema of a property or map value, or null. */
    static @Nullable Schema field(@Nullable Schema schema, String name) {
        if (schema == null) {
            return null;
        }
        Schema field = schema.field(name);
        return field != null ? field : schema.values();
    }
}
