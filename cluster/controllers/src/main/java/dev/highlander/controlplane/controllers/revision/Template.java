package dev.highlander.controlplane.controllers.revision;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.controllers.owned.ContentHash;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pod template as a ControllerRevision stores it: a strategic merge patch that restores the template, which
 * {@code kubectl rollout undo} sends.
 *
 * <p>Equality ignores field order.
 *
 * @param data the patch
 */
public record Template(ObjectNode data) {
    /** Converts an owner's pod template. */
    public static Template of(PodTemplateSpec template) {
        ObjectNode content = (ObjectNode) ContentHash.tree(template);
        content.put("$patch", "replace");
        ObjectNode data = JsonNodeFactory.instance.objectNode();
        data.putObject("spec").set("template", content);
        return new Template(data);
    }

    /** Reads a revision's data. Unexpected data from another client equals no real template. */
    public static Template held(@Nullable Object data) {
        return new Template(data != null && ContentHash.tree(data) instanceof ObjectNode read
                ? withoutCreationTimes(read)
                : JsonNodeFactory.instance.objectNode());
    }

    /**
     * The patch as Kubernetes writes it, with sorted keys: its tools find an
     * owner's revision by comparing these bytes with their own.
     */
    JsonNode stored() {
        return sorted(data);
    }

    /** Revisions from before Kubernetes 1.34 have a null {@code creationTimestamp}, and still stand for the same template. */
    private static ObjectNode withoutCreationTimes(ObjectNode data) {
        metadata(data).stream().filter(metadata -> metadata.path("creationTimestamp").isNull())
                .forEach(metadata -> metadata.remove("creationTimestamp"));
        return data;
    }

    private static List<ObjectNode> metadata(ObjectNode data) {
        return Stream.concat(Stream.of(data.at("/spec/template")),
                data.at("/spec/template/spec/volumes").valueStream()
                        .map(volume -> volume.at("/ephemeral/volumeClaimTemplate")))
                .map(template -> template.path("metadata")).filter(ObjectNode.class::isInstance)
                .map(ObjectNode.class::cast).toList();
    }

    private static JsonNode sorted(JsonNode value) {
        if (value.isArray()) {
            return JsonNodeFactory.instance.arrayNode().addAll(value.valueStream().map(Template::sorted).toList());
        }
        if (!value.isObject()) {
            return value;
        }
        ObjectNode sorted = JsonNodeFactory.instance.objectNode();
        value.propertyStream().sorted(Map.Entry.comparingByKey())
                .forEach(field -> sorted.set(field.getKey(), sorted(field.getValue())));
        return sorted;
    }

    /** Converts the patch back to a pod template. */
    public PodTemplateSpec pods() {
        ObjectNode content = data.at("/spec/template") instanceof ObjectNode held
                ? held.deepCopy()
                : JsonNodeFactory.instance.objectNode();
        content.remove("$patch");
        return Serialization.unmarshal(content.toString(), PodTemplateSpec.class);
    }

    /**
     * Returns a short content hash.
     *
     * @param collisions the collisionCount; each value gives a different hash
     */
    public String hash(int collisions) {
        return ContentHash.of(data, collisions);
    }
}
