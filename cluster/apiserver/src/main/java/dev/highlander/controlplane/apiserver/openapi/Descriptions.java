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

/**
 * The descriptions of built-in types and fields from {@code descriptions.txt}, for {@code kubectl explain} and editors.
 */
final class Descriptions {
    private static final String FILE = "descriptions.txt";
    private static final String ANY = "*";
    private static final String LIKE = "as ";

    /** Descriptions by type and field. The empty field name holds the type's own description. */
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
                // A line that starts with "name: " describes a field. Any other describes the type.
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

    /** Adds the descriptions to OpenAPI definitions, matching the last three segments of their names. */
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

    /** Shortens {@code io.k8s.api.core.v1.Pod} to {@code core.v1.Pod}. */
    private static String type(String definition) {
        int kind = definition.lastIndexOf('.');
        int version = definition.lastIndexOf('.', kind - 1);
        return definition.substring(definition.lastIndexOf('.', version - 1) + 1);
    }
}
