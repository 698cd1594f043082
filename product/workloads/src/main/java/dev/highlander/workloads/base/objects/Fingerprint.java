package dev.highlander.workloads.base.objects;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.io.Hashes;

/**
 * A digest of the rendered objects, without the renderer's identity. Comparing digests needs no knowledge of the API server's
 * defaults.
 */
final class Fingerprint {
    private static final JsonMapper CANONICAL = JsonMapper.builder()
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();
    private static final int BYTES = 16;

    private Fingerprint() {}

    static String of(Object object) {
        ObjectNode tree = CANONICAL.valueToTree(object);
        if (tree.path("metadata").path("labels") instanceof ObjectNode labels) {
            labels.remove(Marks.CONTROLLER_ID);
        }
        try {
            // A tree keeps the order of insertion; going through plain maps sorts it.
            String text = CANONICAL.writeValueAsString(CANONICAL.convertValue(tree, Object.class));
            return Hashes.shortSha256(text, BYTES);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot compute the fingerprint", e);
        }
    }
}
