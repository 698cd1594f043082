package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One node of a compiled OpenAPI schema. Built-in types and custom resources compile to the same nodes. References are
 * resolved, so traversing a document needs no lookups, and recursive types form cyclic graphs.
 *
 * <p>Immutable and thread-safe.
 */
public interface Schema {
    /** The type of a value. */
    enum Type {
        /** An object with known fields. */
        OBJECT,
        /** An object with arbitrary keys. */
        MAP,
        /** A list. */
        ARRAY,
        /** A string. */
        STRING,
        /** An integer. */
        INTEGER,
        /** A number. */
        NUMBER,
        /** A boolean. */
        BOOLEAN,
        /** An integer or a string, as used for ports and percentages. */
        INT_OR_STRING,
        /** A resource quantity, written as a number or a string. */
        QUANTITY,
        /** Any JSON value. */
        ANY;

        /** The OpenAPI type name, such as {@code integer}. Empty for the two types that have none. */
        public String word() {
            return switch (this) {
                case OBJECT, MAP -> "object";
                case ARRAY -> "array";
                case STRING, QUANTITY -> "string";
                case INTEGER -> "integer";
                case NUMBER -> "number";
                case BOOLEAN -> "boolean";
                case INT_OR_STRING, ANY -> "";
            };
        }
    }

    /** The values of {@code x-kubernetes-list-type}. */
    enum ListType {
        /** The list is owned and replaced as a whole. */
        ATOMIC,
        /** A set of scalars. */
        SET,
        /** Items are identified by {@link #listKeys()}. */
        MAP
    }

    /** How a missing or zero field is serialized. Mirrors Go's JSON encoding of the built-in types. */
    enum Presence {
        /** Missing values and zero values ({@code ""}, 0, false, an empty list or map) are omitted. */
        OMIT_EMPTY,
        /** A missing value is omitted, and a zero value is kept. */
        AS_GIVEN,
        /**
         * A missing value is written as its zero value. For an object, that contains the fields that are always
         * written.
         */
        ALWAYS,
        /** A missing value is written as null. */
        NULL_IF_MISSING
    }

    /** The type of the value. */
    Type type();

    /** The definition's name, for example {@code io.k8s.api.core.v1.Pod}; empty if it has none. */
    String name();

    /** The known fields in the order of the schema; empty unless this is an object. */
    Map<String, Schema> fields();

    /** A known field, or null. */
    default @Nullable Schema field(String name) {
        return fields().get(name);
    }

    /** The schema of a map's values, or null. Custom resources may have both this and known fields. */
    @Nullable
    Schema values();

    /** The schema of a list's items, or null. */
    @Nullable
    Schema items();

    /** The names of the required fields. */
    List<String> required();

    /** The static default, or null. */
    @Nullable
    JsonNode defaultValue();

    /** The format, for example {@code int32}, {@code byte}, {@code date-time}; empty if none. */
    String format();

    /** Whether an explicit null is allowed and preserved. */
    boolean nullable();

    /** Whether unknown fields are kept rather than pruned. */
    boolean preservesUnknown();

    /** Whether this is an embedded resource, whose apiVersion, kind and metadata are implicitly declared. */
    boolean embeddedObject();

    /** How server-side apply merges the list and tracks its ownership. */
    ListType listType();

    /** The keys of a {@link ListType#MAP} list. */
    List<String> listKeys();

    /** Whether an object or map is owned and replaced as a whole by apply. */
    boolean atomicMap();

    /** The key by which strategic merge patch merges this list, or null if it replaces it. */
    @Nullable
    String patchMergeKey();

    /** Whether strategic merge patch merges this list or object rather than replacing it. */
    boolean patchMerges();

    /** Whether strategic merge patch honours {@code $retainKeys} here by default. */
    boolean patchRetainsKeys();

    /** The defaulting and validation code for this type. */
    TypeBehavior behavior();

    /** How the field is serialized if it is missing or zero. */
    default Presence presence() {
        return Presence.AS_GIVEN;
    }

    /** The allowed values of a string, or an empty list if it is unrestricted. */
    default List<String> enumValues() {
        return List.of();
    }

    /** The rules for values of custom resources; {@link ValueRules#NONE} for built-in types. */
    default ValueRules rules() {
        return ValueRules.NONE;
    }

    /** Whether this belongs to a custom resource, where wrong types are found by validation and not by decoding. */
    default boolean custom() {
        return false;
    }
}
