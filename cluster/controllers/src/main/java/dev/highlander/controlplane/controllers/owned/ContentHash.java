package dev.highlander.controlplane.controllers.owned;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.TreeMap;

/** Names that follow from what something says: who makes them again, after a crash or on an old picture, makes the same. */
public final class ContentHash {
    /** Letters and digits of which no words are made, those that Kubernetes takes for such names. */
    private static final String ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
    private static final int LENGTH = 10;
    private static final ObjectMapper JSON = new ObjectMapper();

    private ContentHash() {}

    /**
     * Ten characters that depend on nothing but the content, and on how often its name was found taken.
     *
     * @param content anything that has a JSON form; the order of its fields does not matter, nor do empty ones
     */
    public static String of(Object content, int collisions) {
        BigInteger rest = new BigInteger(1, sha256(canonical(tree(content)) + (collisions == 0 ? "" : collisions)));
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
            throw new IllegalStateException("what was just written as JSON can be read", e);
        }
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** The text of a value with its fields in order, and without empty ones, which mean the same as none. */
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
