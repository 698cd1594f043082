package dev.highlander.controlplane.apiserver.json;

import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An immutable, pre-encoded JSON object that many documents can share. {@link #deepCopy} returns an ordinary mutable
 * tree.
 */
// Jackson's own deepCopy narrows a type without a check, and nobody serializes trees as Java objects.
@SuppressWarnings({"unchecked", "serial"})
public final class FrozenObject extends ObjectNode {
    private final SerializedString encoded;

    /** Copies a tree of objects and scalars. It must not contain arrays. */
    public FrozenObject(ObjectNode tree) {
        super(JsonNodeFactory.instance, fixed(tree));
        this.encoded = new SerializedString(new String(Json.bytes(tree), StandardCharsets.UTF_8));
        encoded.asUnquotedUTF8(); // encode eagerly, for safe publication
    }

    SerializedString encoded() {
        return encoded;
    }

    private static Map<String, JsonNode> fixed(JsonNode tree) {
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        tree.forEachEntry((name, value) -> fields.put(name,
                value.isObject() ? new ObjectNode(JsonNodeFactory.instance, fixed(value)) : value));
        return Collections.unmodifiableMap(fields);
    }
}
