package dev.highlander.controlplane.apiserver.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A mutable view of an object's {@code metadata}. Changes write through to the tree.
 *
 * @param node the metadata node
 */
public record Metadata(ObjectNode node) {
    private static final List<String> SYSTEM_FIELDS = List.of("uid", "creationTimestamp", "deletionTimestamp",
            "deletionGracePeriodSeconds", "generation");

    /** Returns an object's metadata, adding the node if it is missing. */
    public static Metadata of(ObjectNode object) {
        JsonNode metadata = object.get("metadata");
        return new Metadata(metadata instanceof ObjectNode present ? present : object.putObject("metadata"));
    }

    /** The name; empty if there is none. */
    public String name() {
        return text("name");
    }

    /** The namespace; empty if there is none. */
    public String namespace() {
        return text("namespace");
    }

    /** The uid; empty if there is none. */
    public String uid() {
        return text("uid");
    }

    /** The resourceVersion; empty if there is none. */
    public String resourceVersion() {
        return text("resourceVersion");
    }

    /** The generation; 0 if there is none. */
    public long generation() {
        return node.path("generation").asLong(0);
    }

    public void setGeneration(long generation) {
        node.put("generation", generation);
    }

    /** Whether the object has a deletionTimestamp. */
    public boolean isDeleting() {
        return node.hasNonNull("deletionTimestamp");
    }

    /** The deletionGracePeriodSeconds, or null if unset. */
    public @Nullable Long deletionGraceSeconds() {
        JsonNode grace = node.get("deletionGracePeriodSeconds");
        return grace == null || grace.isNull() ? null : (Long) grace.asLong();
    }

    /** The finalizers in order. */
    public List<String> finalizers() {
        List<String> finalizers = new ArrayList<>();
        node.path("finalizers").forEach(finalizer -> finalizers.add(finalizer.asText()));
        return finalizers;
    }

    /** Sets the finalizers; an empty list removes the field. */
    public void setFinalizers(List<String> finalizers) {
        if (finalizers.isEmpty()) {
            node.remove("finalizers");
        } else {
            ArrayNode array = node.putArray("finalizers");
            finalizers.forEach(array::add);
        }
    }

    /** A text field; empty if it is not there. */
    public String text(String field) {
        JsonNode value = node.get(field);
        return value == null || !value.isTextual() ? "" : value.textValue();
    }

    /** Copies the server-managed fields from {@code old}: UID, timestamps, grace period and generation. */
    public void keepSystemFieldsOf(Metadata old) {
        for (String field : SYSTEM_FIELDS) {
            keepField(field, old);
        }
        node.remove("selfLink");
    }

    /** Copies one field from {@code old}, or removes it if {@code old} lacks it. */
    public void keepField(String field, Metadata old) {
        JsonNode value = old.node.get(field);
        if (value == null) {
            node.remove(field);
        } else {
            node.set(field, value);
        }
    }
}
