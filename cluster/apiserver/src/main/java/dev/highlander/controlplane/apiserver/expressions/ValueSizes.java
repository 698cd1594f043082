package dev.highlander.controlplane.apiserver.expressions;

import dev.highlander.controlplane.apiserver.schema.Schema;
import dev.highlander.controlplane.apiserver.schema.ValueRules;
import org.jspecify.annotations.Nullable;

/** How large the values of a schema can be, in a request of the largest size. The figures are those of Kubernetes' cost estimate. */
final class ValueSizes {
    private static final long REQUEST = 3 * 1024 * 1024;
    private static final long CONTENT = REQUEST - 2;
    private static final int BYTES_PER_CHARACTER = 4;

    private ValueSizes() {}

    /** The most bytes of a string, or items of a list or map; 0 for other values. */
    static double largest(Schema schema) {
        ValueRules rules = schema.rules();
        return switch (schema.type()) {
            case STRING, QUANTITY -> largestText(schema);
            case ARRAY -> rules.maxItems() >= 0 ? rules.maxItems() : fitting(CONTENT, schema.items(), 1);
            case MAP -> rules.maxProperties() >= 0 ? rules.maxProperties() : fitting(CONTENT, schema.values(), 6);
            case INT_OR_STRING -> rules.maxLength() >= 0 ? largestText(schema) : CONTENT;
            case OBJECT, INTEGER, NUMBER, BOOLEAN, ANY -> 0;
        };
    }

    /** How many values of a schema fit into one request. */
    static long mostInRequest(Schema schema) {
        return fitting(REQUEST, schema, 1);
    }

    private static long fitting(long room, @Nullable Schema value, int overhead) {
        return room / ((value == null ? 1 : smallestJson(value)) + overhead);
    }

    private static long largestText(Schema schema) {
        long declared = schema.rules().maxLength();
        return switch (schema.format()) {
            case "byte" -> declared >= 0 ? declared : CONTENT;
            case "duration", "date-time" -> 32;
            case "date" -> 12;
            default -> declared >= 0
                    ? Math.min(declared, Long.MAX_VALUE / BYTES_PER_CHARACTER) * BYTES_PER_CHARACTER
                    : schema.rules().allowed().stream().mapToLong(value -> value.asText().length()).max()
                            .orElse(CONTENT);
        };
    }

    private static long smallestJson(Schema schema) {
        return switch (schema.type()) {
            case STRING, QUANTITY -> switch (schema.format()) {
                case "duration" -> 3;
                case "date" -> 12;
                case "date-time" -> 21;
                default -> 2;
            };
            case BOOLEAN -> 4;
            case INTEGER, NUMBER, INT_OR_STRING, ANY -> 1;
            case ARRAY, MAP -> 2;
            case OBJECT -> 2 + schema.required().stream().distinct().mapToLong(name -> {
                Schema field = schema.field(name);
                return field == null || field.defaultValue() != null ? 0 : name.length() + smallestJson(field) + 4;
            }).sum();
        };
    }
}
