package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The OpenAPI v3 constraints on one value of a custom resource, other than its type, fields and items.
 *
 * @param minimum the lower bound, or null
 * @param exclusiveMinimum whether the lower bound is excluded
 * @param maximum the upper bound, or null
 * @param exclusiveMaximum whether the upper bound is excluded
 * @param multipleOf the required divisor, or null
 * @param minLength the minimum string length in characters, or -1
 * @param maxLength the maximum string length in characters, or -1
 * @param pattern an unanchored pattern that strings must match, or null
 * @param minItems the minimum list length, or -1
 * @param maxItems the maximum list length, or -1
 * @param uniqueItems whether duplicate items are forbidden
 * @param minProperties the minimum number of properties, or -1
 * @param maxProperties the maximum number of properties, or -1
 * @param allowed the {@code enum} values; empty if unrestricted
 * @param allOf schemas that must all match
 * @param anyOf schemas of which at least one must match; ignored if empty
 * @param oneOf schemas of which exactly one must match; ignored if empty
 * @param not a schema that must not match, or null
 * @param expressions the uncompiled CEL rules ({@code x-kubernetes-validations})
 */
public record ValueRules(@Nullable BigDecimal minimum, boolean exclusiveMinimum, @Nullable BigDecimal maximum,
        boolean exclusiveMaximum, @Nullable BigDecimal multipleOf, long minLength, long maxLength,
        @Nullable TextPattern pattern, long minItems, long maxItems, boolean uniqueItems, long minProperties,
        long maxProperties, List<JsonNode> allowed, List<Schema> allOf, List<Schema> anyOf, List<Schema> oneOf,
        @Nullable Schema not, List<JsonNode> expressions) {
    /** No constraints. */
    public static final ValueRules NONE = new ValueRules(null, false, null, false, null, -1, -1, null, -1, -1, false,
            -1,
            -1, List.of(), List.of(), List.of(), List.of(), null, List.of());

    /** Copies the lists. */
    public ValueRules {
        allowed = List.copyOf(allowed);
        allOf = List.copyOf(allOf);
        anyOf = List.copyOf(anyOf);
        oneOf = List.copyOf(oneOf);
        expressions = List.copyOf(expressions);
    }
}
