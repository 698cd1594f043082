package dev.highlander.controlplane.apiserver.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What is said of the built-in types and their fields, for {@code kubectl explain} and editors: read from {@code descriptions.txt}. */
final class Descriptions {
    private static final String FILE = "descriptions.txt";
    private static final String ANY = "*";
    private static final String LIKE = "as ";

    /** Of each type its fields; the empty name stands for the type itself. */
    private final Map<String, Map<String, String>> types = new HashMap<>();

    private Descriptions(String text) {
        Map<String, String> fields = new HashMap<>();
        for (String line : text.split("\n", -1)) {
            int colon = line.indexOf(": ");
            if (line.startsWith("[")) {
                fields = new HashMap<>();
                types.put(line.substring(1, line.length() - 1), fields);
            } else if (line.startsWith(LIKE)) {
                fields.putAll(types.getOrDefault(line.substring(LIKE.length()), Map.of()));
                fields.remove("");
            } else if (!line.isBlank() && !line.startsWith("#")) {
                // A field's name is one word; anything else is about the type.
                boolean field = colon > 0 && line.indexOf(' ') > colon;
                fields.put(field ? line.substring(0, colon) : "", field ? line.substring(colon + 2) : line);
            }
        }
    }

    static Descriptions read() {
        try (InputStream in = Registry.class.getResourceAsStream(FILE)) {
            if (in == null) {
                throw new IllegalStateException(FILE + " is missing from the class path");
            }
            return new Descriptions(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("reading " + FILE, e);
        }
    }

    /** Writes them into definitions, by the last three parts of whose names the types are known. */
    void addTo(JsonNode definitions) {
        Map<String, String> common = types.getOrDefault(ANY, Map.of());
        for (Map.Entry<String, JsonNode> definition : definitions.properties()) {
            Map<String, String> own = types.getOrDefault(type(definition.getKey()), Map.of());
            put((ObjectNode) definition.getValue(), own.get(""));
            for (Map.Entry<String, JsonNode> field : definition.getValue().path("properties").properties()) {
                put((ObjectNode) field.getValue(), own.getOrDefault(field.getKey(), common.get(field.getKey())));
            }
        }
    }

    private static void put(ObjectNode schema, @Nullable String text) {
        if (text != null) {
            schema.put("description", text);
        }
    }

    /** {@code core.v1.Pod} of {@code io.k8s.api.core.v1.Pod}. */
    private static String type(String definition) {
        int kind = definition.lastIndexOf('.');
        int version = definition.lastIndexOf('.', kind - 1);
        return definition.substring(definition.lastIndexOf('.', version - 1) + 1);
    }
}
