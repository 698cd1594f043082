package dev.highlander.controlplane.controllers.owned;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.io.Hashes;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.math.BigInteger;
import java.util.Map;
import java.util.TreeMap;

/**
 * Content hashes for deterministic object names, so that a retry after a crash or from a stale cache creates no
 * duplicate.
 */
public final class ContentHash {
    /** Kubernetes' alphabet for generated names, which cannot spell words. */
    private static final String ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
    private static final int LENGTH = 10;
    private static final ObjectMapper JSON = new ObjectMapper();

    private ContentHash() {}

    /**
     * Returns a ten-character hash of the content and the collision count.
     *
     * @param content any JSON-serializable value; field order and empty fields are ignored
     */
    public static String of(Object content, int collisions) {
        BigInteger rest = new BigInteger(1,
                Hashes.sha256(canonical(tree(content)) + (collisions == 0 ? "" : collisions)));
        BigInteger base = BigInteger.valueOf(ALPHABET.length());
        StringBuilder hash = new StringBuilder();
        for (int i = 0; i < LENGTH; i++) {
            BigInteger[] parts = rest.divideAndRemainder(base);
            hash.append(ALPHABET.charAt(parts[1].intValue()));
            rest = parts[0];
        }
        return hash.toString();
    }

    /** The JSON form of a value, as a tree that can be compared. */
    public static JsonNode tree(Object content) {
        try {
            return JSON.readTree(Serialization.asJson(content));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot parse the JSON that was just serialized", e);
        }
    }

    /** Returns a canonical string with sorted fields. Empty fields are dropped, because they equal absent ones. */
    private static String canonical(JsonNode value) {
        if (value.isObject()) {
            Map<String, String> fields = new TreeMap<>();
            value.properties().forEach(field -> {
                if (!field.getValue().isNull() && !(field.getValue().isContainerNode() && field.getValue().isEmpty())) {
                    fields.put(field.getKey(), canonical(field.getValue()));
                }
            });
            return fields.toString();
        }
        if (value.isArray()) {
            StringBuilder items = new StringBuilder("[");
            value.forEach(item -> items.append(canonical(item)).append(','));
            return items.append(']').toString();
        }
        return value.toString();
    }
}
