package dev.highlander.workloads.base.objects;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;

/**
 * An operator's request that nothing be moved or replaced.
 *
 * @param tenant whether it covers the whole tenant, rather than one workload
 * @param since when it began, in ISO 8601; empty if the entry does not say
 * @param reason the operator's words; may be empty
 */
public record Pause(boolean tenant, String since, String reason) {
    private static final String SINCE = "since";
    private static final String REASON = "reason";
    private static final JsonMapper JSON = new JsonMapper();

    /** Any text is a pause: whoever wrote a malformed entry wanted nothing to move. */
    public static Pause read(boolean tenant, String text) {
        try {
            JsonNode tree = JSON.readTree(text);
            return new Pause(tenant, tree.path(SINCE).asText(), tree.path(REASON).asText());
        } catch (JsonProcessingException e) {
            return new Pause(tenant, "", "its entry in the ConfigMap is not JSON");
        }
    }

    public String write() {
        return JSON.createObjectNode().put(SINCE, since).put(REASON, reason).toString();
    }
}
