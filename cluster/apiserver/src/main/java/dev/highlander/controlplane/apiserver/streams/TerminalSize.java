package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import java.io.IOException;
import java.util.Map;

/** The size of a client's terminal as clients tell it: {@code {"Width":80,"Height":24}}, in some libraries in small letters. */
final class TerminalSize {
    private static final int MOST = 0xffff;

    private TerminalSize() {}

    /**
     * Reads a size and hands it on; one without sense is passed over.
     *
     * @throws IOException if the listener cannot take it
     */
    static void tell(byte[] message, CommandClient.Listener listener) throws IOException {
        JsonNode size;
        try {
            size = Json.mapper().readTree(message);
        } catch (IOException e) {
            return;
        }
        int width = number(size, "width");
        int height = number(size, "height");
        if (width > 0 && height > 0) {
            listener.resize(width, height);
        }
    }

    private static int number(JsonNode size, String name) {
        for (Map.Entry<String, JsonNode> field : size.properties()) {
            if (field.getKey().equalsIgnoreCase(name)) {
                return Math.clamp(field.getValue().asInt(), 0, MOST);
            }
        }
        return 0;
    }
}
