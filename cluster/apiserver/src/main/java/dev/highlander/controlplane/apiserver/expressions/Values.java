package dev.highlander.controlplane.apiserver.expressions;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cel.common.values.NullValue;
import java.util.HashMap;
import java.util.Map;

/** Converts JSON to CEL values without a schema. */
final class Values {
    private Values() {}

    static Object of(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> {
                Map<String, Object> map = HashMap.newHashMap(value.size());
                value.forEachEntry((name, inner) -> map.put(name, of(inner)));
                yield map;
            }
            case ARRAY -> value.valueStream().map(Values::of).toList();
            case STRING -> value.textValue();
            case NUMBER -> value.isIntegralNumber() ? (Object) value.longValue() : (Object) value.doubleValue();
            case BOOLEAN -> value.booleanValue();
            case NULL, MISSING, BINARY, POJO -> NullValue.NULL_VALUE;
        };
    }
}
