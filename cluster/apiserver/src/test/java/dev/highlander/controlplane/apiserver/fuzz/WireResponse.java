package dev.highlander.controlplane.apiserver.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * A raw HTTP response.
 *
 * @param status the status code, or 0 if the connection closed without a response
 * @param headers by lowercase name
 * @param body the bytes received
 */
// Instances are never compared.
@SuppressWarnings("ArrayRecordComponent")
record WireResponse(int status, Map<String, String> headers, byte[] body) {
    static final WireResponse NONE = new WireResponse(0, Map.of(), new byte[0]);

    boolean isSuccess() {
        return status >= 200 && status < 300;
    }

    boolean isJson() {
        return headers.getOrDefault("content-type", "").startsWith("application/json");
    }

    String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /** The parsed body, or a missing node if it is not JSON. */
    JsonNode json() {
        try {
            return Json.mapper().readTree(body);
        } catch (IOException e) {
            return Json.mapper().missingNode();
        }
    }

    @Override
    public String toString() {
        String text = text();
        return status + " " + headers + " " + (text.length() > 2_000 ? text.substring(0, 2_000) + "…" : text);
    }
}
