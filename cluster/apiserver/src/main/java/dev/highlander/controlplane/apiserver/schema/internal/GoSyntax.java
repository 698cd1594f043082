package dev.highlander.controlplane.apiserver.schema.internal;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints JSON values as Go's {@code fmt} prints them once decoded. Test suites match on messages that contain these forms. */
public final class GoSyntax {
    private static final String ESCAPED = "\007\b\f\n\r\t\013\\\"";
    private static final String ESCAPES = "abfnrtv\\\"";

    private GoSyntax() {}

    /** The offending value in a field error. */
    public static String badValue(JsonNode value) {
        return value.isContainerNode() || value.isNull() ? json(value) : source(value);
    }

    /** Formats like {@code json.Marshal}, which sorts the keys of a map. */
    private static String json(JsonNode value) {
        if (value.isObject()) {
            return "{" + entries(value, GoSyntax::quote, GoSyntax::json, ",") + "}";
        }
        return value.isArray()
                ? value.valueStream().map(GoSyntax::json).collect(Collectors.joining(",", "[", "]"))
                : value.toString();
    }

    /** Formats like {@code %#v}. */
    public static String source(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> type(value) + "{" + entries(value, GoSyntax::quote, GoSyntax::source, ", ") + "}";
            case ARRAY -> value.valueStream().map(GoSyntax::source)
                    .collect(Collectors.joining(", ", type(value) + "{", "}"));
            case STRING -> quote(value.textValue());
            case NUMBER, BOOLEAN -> plain(value);
            case NULL, MISSING, BINARY, POJO -> "interface {}(nil)";
        };
    }

    /** Formats like {@code %v}. */
    public static String plain(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> "map[" + entries(value, key -> key, GoSyntax::plain, " ") + "]";
            case ARRAY -> value.valueStream().map(GoSyntax::plain).collect(Collectors.joining(" ", "[", "]"));
            case NUMBER -> value.isIntegralNumber() ? value.asText() : plain(value.doubleValue());
            case STRING, BOOLEAN -> value.asText();
            case NULL, MISSING, BINARY, POJO -> "<nil>";
        };
    }

    /** Formats a {@code float64} like {@code %v}. */
    public static String plain(double number) {
        BigDecimal exact = BigDecimal.valueOf(number).stripTrailingZeros();
        int exponent = exact.precision() - exact.scale() - 1;
        return exponent >= -4 && exponent < 6
                ? exact.toPlainString()
                : exact.movePointLeft(exponent).stripTrailingZeros().toPlainString()
                        + String.format(Locale.ROOT, "e%+03d", exponent);
    }

    /** Formats like {@code %T}. */
    public static String type(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> "map[string]interface {}";
            case ARRAY -> "[]interface {}";
            case STRING -> "string";
            case NUMBER -> value.isIntegralNumber() ? "int64" : "float64";
            case BOOLEAN -> "bool";
            case NULL, MISSING, BINARY, POJO -> "<nil>";
        };
    }

    /** Formats like {@code %q}. */
    public static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        text.codePoints().forEach(character -> {
            int escape = ESCAPED.indexOf(character);
            if (escape >= 0) {
                quoted.append('\\').append(ESCAPES.charAt(escape));
            } else if (isPrintable(character)) {
                quoted.appendCodePoint(character);
            } else if (character < 0x80) {
                quoted.append(String.format(Locale.ROOT, "\\x%02x", character));
            } else {
                quoted.append(character > 0xffff
                        ? String.format(Locale.ROOT, "\\U%08x", character)
                        : String.format(Locale.ROOT, "\\u%04x", character));
            }
        });
        return quoted.append('"').toString();
    }

    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.SURROGATE, Character.UNASSIGNED,
                    Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                false;
            case Character.SPACE_SEPARATOR -> character == ' ';
            default -> true;
        };
    }

    private static String entries(JsonNode object, Function<String, String> keys, Function<JsonNode, String> values,
            String separator) {
        return object.propertyStream().sorted(Map.Entry.comparingByKey())
                .map(entry -> keys.apply(entry.getKey()) + ":" + values.apply(entry.getValue()))
                .collect(Collectors.joining(separator));
    }
}
