package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import java.io.IOException;
import java.util.Map;

/**
 * Parses terminal resize messages such as {@code {"Width":80,"Height":24}}. Some client libraries send lowercase keys.
 */
final class TerminalSize {
    private static final int MAX_SIZE = 0xffff;

    private TerminalSize() {}

    /**
     * Passes the size to the listener. Invalid messages are ignored.
     *
     * @throws IOException if the listener fails
     */
    static void forward(byte[] message, CommandClient.Listener listener) throws IOException {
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
                return Math.clamp(field.getValue().asInt(), 0, MAX_SIZE);
            }
        }
        return 0;
    }
}
