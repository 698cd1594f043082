package dev.highlander.guard.lease;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/** JSON without a tree model, whose classes would take a fifth of the agent's memory. */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    private Json() {}

    /** The scalars of a document by their JSON pointers, such as {@code /metadata/name}. Nulls and {@code managedFields} are left out. */
    public static Map<String, String> flatten(String document) throws IOException {
        Map<String, String> values = new HashMap<>();
        try (JsonParser parser = FACTORY.createParser(document)) {
            if (parser.nextToken() != null) {
                collect(parser, "", values);
            }
        }
        return values;
    }

    /** The same for one field of an object, with pointers from that field. What follows it is not parsed. */
    public static Map<String, String> flatten(String document, String field) throws IOException {
        Map<String, String> values = new HashMap<>();
        try (JsonParser parser = FACTORY.createParser(document)) {
            parser.nextToken();
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                if (name.equals(field)) {
                    collect(parser, "", values);
                    break;
                }
                parser.skipChildren();
            }
        }
        return values;
    }

    private static void collect(JsonParser parser, String pointer, Map<String, String> values) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                if (name.equals("managedFields")) {
                    parser.skipChildren();
                } else {
                    collect(parser, pointer + "/" + name.replace("~", "~0").replace("/", "~1"), values);
                }
            }
        } else if (token == JsonToken.START_ARRAY) {
            for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                collect(parser, pointer + "/" + i, values);
            }
        } else if (token != JsonToken.VALUE_NULL) {
            values.put(pointer, parser.getText());
        }
    }

    /** Writes maps of maps, texts and integers. An empty text is written as null, which removes a field in a merge patch. */
    public static String write(Map<String, ?> object) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = FACTORY.createGenerator(text)) {
            write(generator, object);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator generator, Object value) throws IOException {
        switch (value) {
            case Map<?, ?> map -> {
                generator.writeStartObject();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    generator.writeFieldName(entry.getKey().toString());
                    write(generator, entry.getValue());
                }
                generator.writeEndObject();
            }
            case Number number -> generator.writeNumber(number.longValue());
            case String text when text.isEmpty() -> generator.writeNull();
            default -> generator.writeString(value.toString());
        }
    }
}
