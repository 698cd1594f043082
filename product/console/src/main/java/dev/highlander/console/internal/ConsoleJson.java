package dev.highlander.console.internal;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The console's JSON serialization: times are RFC 3339 in UTC with milliseconds, and an empty Optional is {@code null}.
 */
public final class ConsoleJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .addModule(new SimpleModule().addSerializer(Instant.class, new Times())
                    .addSerializer(new Optionals()))
            .build();

    private ConsoleJson() {}

    public static byte[] bytes(Object document) {
        try {
            return MAPPER.writeValueAsBytes(document);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize a response as JSON", e);
        }
    }

    /** Serializes a document into a tree. */
    public static JsonNode tree(Object document) {
        return MAPPER.valueToTree(document);
    }

    private static final class Times extends JsonSerializer<Instant> {
        @Override
        public void serialize(Instant at, JsonGenerator json, SerializerProvider provider) throws IOException {
            json.writeString(at.truncatedTo(ChronoUnit.MILLIS).toString());
        }
    }

    private static final class Optionals extends JsonSerializer<Optional<?>> {
        // The raw class is all that a serializer can be registered for.
        @SuppressWarnings({"unchecked", "rawtypes"})
        @Override
        public Class<Optional<?>> handledType() {
            return (Class) Optional.class;
        }

        @Override
        public void serialize(Optional<?> value, JsonGenerator json, SerializerProvider provider) throws IOException {
            provider.defaultSerializeValue(value.orElse(null), json);
        }
    }
}
