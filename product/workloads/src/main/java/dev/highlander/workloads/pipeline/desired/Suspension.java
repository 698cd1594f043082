package dev.highlander.workloads.pipeline.desired;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is stored of an entry of the config file while an order has suspended it, or any of its copies. The names of the
 * components are a stored format.
 *
 * @param program that of the {@link FileEntry} as it was last seen
 * @param copies likewise
 * @param whole whether it covers future copies, because all were suspended
 * @param twins the other entries that had its name or program while it was in the file. They have not appeared, so it does not pass to them
 * @param leftAt when the entry left the file; empty while it is there
 * @param keptAt when the entry came back, or got the suspension from another; empty if neither happened
 * @param from that other entry, for people; or empty
 */
record Suspension(String program, int copies, boolean whole, List<String> twins, String leftAt, String keptAt,
        String from) {
    private static final JsonMapper JSON = new JsonMapper();

    Suspension withLeftAt(String time) {
        return new Suspension(program, copies, whole, twins, time, keptAt, from);
    }

    String write() {
        ObjectNode tree = JSON.createObjectNode().put("program", program).put("copies", copies).put("whole", whole);
        ArrayNode names = tree.putArray("twins");
        twins.forEach(names::add);
        return tree.put("leftAt", leftAt).put("keptAt", keptAt).put("from", from).toString();
    }

    /** Null if the text is malformed. The workloads' own suspensions hold all the same. */
    static @Nullable Suspension read(String text) {
        try {
            JsonNode tree = JSON.readTree(text);
            if (!tree.isObject()) {
                return null;
            }
            return new Suspension(tree.path("program").asText(), tree.path("copies").asInt(),
                    tree.path("whole").asBoolean(), tree.path("twins").valueStream().map(JsonNode::asText).toList(),
                    tree.path("leftAt").asText(), tree.path("keptAt").asText(), tree.path("from").asText());
        } catch (JsonProcessingException _) {
            return null;
        }
    }
}
