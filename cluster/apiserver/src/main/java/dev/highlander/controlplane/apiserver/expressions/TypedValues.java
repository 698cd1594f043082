package dev.highlander.controlplane.apiserver.expressions;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import dev.highlander.controlplane.apiserver.schema.Durations;
import dev.highlander.controlplane.apiserver.schema.Schema;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The values of a custom resource as its rules see them. A value is converted when a rule reads it, so one that does not fit its
 * schema, which ratcheting allows, fails only the rules that use it.
 */
final class TypedValues {
    private static final String DATE = "2006-01-02";
    private static final Pattern BASE64 = Pattern.compile("(?:[-\\w+/]{4})*+(?:[-\\w+/]{2}==|[-\\w+/]{3}=)?");
    private static final Pattern NOT_BASE64 = Pattern.compile("[^-\\w]");

    private TypedValues() {}

    /**
     * Converts a JSON value to a CEL value according to its schema.
     *
     * @throws IllegalArgumentException if it does not have the schema's type or format
     */
    static Object of(JsonNode value, @Nullable Schema schema) {
        if (schema == null || (schema.type() == Schema.Type.ANY && schema.fields().isEmpty())) {
            return Values.of(value);
        }
        if (value.isNull()) {
            require(schema.nullable(), "got null for schema with nullable=false");
            return NullValue.NULL_VALUE;
        }
        return switch (schema.type()) {
            case OBJECT, MAP, ANY -> {
                require(value.isObject(), "expected a map for the provided schema with type=object");
                yield new TypedObject(value, schema);
            }
            case ARRAY -> {
                require(value.isArray(), "expected an array for the provided schema with type=array");
                yield new TypedList(value.valueStream().toList(), schema);
            }
            case STRING, QUANTITY -> text(expect(value.isTextual(), "string", value).textValue(), schema.format());
            case INTEGER -> expect(value.isIntegralNumber(), "int", value).longValue();
            case NUMBER -> expect(value.isNumber(), "float", value).doubleValue();
            case BOOLEAN -> expect(value.isBoolean(), "bool", value).booleanValue();
            case INT_OR_STRING -> {
                require(value.isTextual() || value.isIntegralNumber(),
                        "expected XIntOrString value to be either a string or integer");
                yield Values.of(value);
            }
        };
    }

    private static JsonNode expect(boolean fits, String type, JsonNode value) {
        if (!fits) {
            throw new IllegalArgumentException("invalid data, expected " + type + ", got " + GoSyntax.type(value));
        }
        return value;
    }

    private static void require(boolean fits, String otherwise) {
        if (!fits) {
            throw new IllegalArgumentException("invalid data, " + otherwise);
        }
    }

    private static Object text(String text, String format) {
        try {
            return switch (format) {
                case "byte" -> bytes(text);
                case "duration" -> duration(text);
                case "date" -> LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
                case "date-time" -> time(text);
                default -> text;
            };
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("Invalid " + format + " formatted string " + text + ": parsing time "
                    + GoSyntax.quote(text) + timeFault(text, format.equals("date") ? DATE : DATE + "T15:04:05"), e);
        }
    }

    /** Names the first element of a Go layout that the text does not have. */
    private static String timeFault(String text, String layout) {
        String rest = text;
        for (String element : layout.splitWithDelimiters("[-T:]", -1)) {
            boolean number = Character.isDigit(element.charAt(0));
            if (!rest.matches("(?s)" + (number ? "\\d{" + element.length() + "}" : element) + ".*")) {
                return " as \"" + layout + "\": cannot parse " + GoSyntax.quote(rest) + " as \"" + element + "\"";
            }
            rest = rest.substring(element.length());
        }
        return rest.isEmpty() ? ": a part is out of range" : ": extra text: " + GoSyntax.quote(rest);
    }

    private static CelByteString bytes(String text) {
        if (!BASE64.matcher(text).matches()) {
            Matcher illegal = NOT_BASE64.matcher(text);
            throw new IllegalArgumentException("Invalid byte formatted string " + text
                    + ": illegal base64 data at input byte "
                    + (illegal.find() ? illegal.start() : text.length() / 4 * 4));
        }
        return CelByteString.of(Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
    }

    private static Duration duration(String text) {
        Duration duration = Durations.parse(text);
        if (duration == null) {
            throw new IllegalArgumentException(
                    "Invalid duration " + text + ": unable to parse " + text + " as duration");
        }
        return duration;
    }

    /** An empty text is the epoch, and a time without an offset is in UTC. */
    private static Instant time(String text) {
        if (text.isEmpty()) {
            return Instant.EPOCH;
        }
        TemporalAccessor time = DateTimeFormatter.ISO_DATE_TIME.parseBest(text.toUpperCase(Locale.ROOT),
                OffsetDateTime::from, LocalDateTime::from);
        return time instanceof LocalDateTime local ? local.toInstant(ZoneOffset.UTC) : Instant.from(time);
    }
}
