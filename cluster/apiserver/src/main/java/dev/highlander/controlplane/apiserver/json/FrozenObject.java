package dev.highlander.controlplane.apiserver.json;

import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** A part that many documents share: it refuses changes, and is encoded once. A {@link #deepCopy} is an ordinary tree again. */
// Jackson's own deepCopy narrows a type without a check, and nobody serializes trees as Java objects.
@SuppressWarnings({"unchecked", "serial"})
public final class FrozenObject extends ObjectNode {
    private final SerializedString encoded;

    /** A copy of a tree that holds objects and plain values, and no list. */
    public FrozenObject(ObjectNode tree) {
        super(JsonNodeFactory.instance, fixed(tree));
        this.encoded = new SerializedString(new String(Json.bytes(tree), StandardCharsets.UTF_8));
        encoded.asUnquotedUTF8(); // made now, so that all threads see them whole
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
