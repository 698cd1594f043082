package dev.highlander.controlplane.apiserver.expressions;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import dev.highlander.controlplane.apiserver.schema.Durations;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Values of objects as expressions see them. What a schema does not know cannot be named in expressions, but counts when whole
 * objects are compared.
 */
final class Values {
    private Values() {}

    /**
     * A value along its schema.
     *
     * @throws IllegalArgumentException if a text does not have the format that its schema says
     */
    static Object of(JsonNode value, @Nullable Schema schema) {
        return switch (value.getNodeType()) {
            case OBJECT -> object(value, schema);
            case ARRAY -> {
                Schema items = schema == null ? null : schema.items();
                List<Object> list = new ArrayList<>(value.size());
                value.forEach(item -> list.add(of(item, items)));
                yield list;
            }
            case STRING -> text(value.textValue(), schema);
            case NUMBER -> number(value, schema);
            case BOOLEAN -> value.booleanValue();
            case NULL, MISSING, BINARY, POJO -> NullValue.NULL_VALUE;
        };
    }

    private static Object object(JsonNode value, @Nullable Schema schema) {
        boolean struct = schema != null && !schema.fields().isEmpty();
        Map<String, Object> map = HashMap.newHashMap(value.size());
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            String name = entry.getKey();
            Schema inner = schema == null ? null : schema.field(name);
            if (inner == null && schema != null) {
                inner = schema.values();
            }
            String spelled = struct ? PropertyNames.escape(name) : name;
            Object converted = of(entry.getValue(), inner);
            map.put(spelled == null ? name : spelled, converted);
            if (struct && PropertyNames.isReserved(name)) {
                map.put(name, converted);
            }
        }
        return map;
    }

    private static Object number(JsonNode value, @Nullable Schema schema) {
        boolean broken = schema == null ? !value.isIntegralNumber() : schema.type() == Schema.Type.NUMBER;
        return broken ? (Object) value.doubleValue() : (Object) value.longValue();
    }

    private static Object text(String text, @Nullable Schema schema) {
        if (schema == null || schema.type() != Schema.Type.STRING) {
            return text;
        }
        try {
            return switch (schema.format()) {
                case "byte" -> CelByteString.of(Base64.getDecoder().decode(text));
                case "duration" -> duration(text);
                case "date" -> LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
                case "date-time" -> OffsetDateTime.parse(text.toUpperCase(Locale.ROOT)).toInstant();
                default -> text;
            };
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("\"" + text + "\" is no " + schema.format(), e);
        }
    }

    /** A duration as the schema's format allows it: numbers with units, from nanoseconds to weeks. */
    private static Duration duration(String text) {
        Duration duration = Durations.parse(text);
        if (duration == null) {
            throw new IllegalArgumentException("\"" + text + "\" is no duration");
        }
        return duration;
    }
}
