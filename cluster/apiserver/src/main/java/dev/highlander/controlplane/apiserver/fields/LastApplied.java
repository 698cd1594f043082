package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Decoder;
import dev.highlander.controlplane.apiserver.schema.DocumentException;
import dev.highlander.controlplane.apiserver.schema.FieldValidation;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Handles the {@code last-applied-configuration} annotation, so that users can switch between client-side and
 * server-side apply without conflicts. Applies only to the field manager {@code kubectl}.
 */
final class LastApplied {
    private static final String MANAGER = "kubectl";
    private static final String ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration";
    private static final int ANNOTATIONS_LIMIT = 256 * 1024;
    private static final JsonMapper JSON = JsonMapper.builder().enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();

    private final Owner applier;
    private final Schema schema;

    LastApplied(Owner applier, Schema schema) {
        this.applier = applier;
        this.schema = schema;
    }

    /** Returns the fields that still match the last client-side apply. Taking them over is not a conflict. */
    FieldSet unchanged(ObjectNode live) {
        String text = text(live);
        if (text.isEmpty()) {
            return FieldSet.EMPTY;
        }
        try {
            ObjectNode applied = new Decoder(schema, live.path("apiVersion").asText(), live.path("kind").asText())
                    .asGiven()
                    .decode(text.getBytes(StandardCharsets.UTF_8), Decoder.Form.JSON, FieldValidation.IGNORE)
                    .object();
            FieldComparison.Result changes = FieldComparison.compare(live, applied, schema);
            return ObjectFields.of(applied, schema)
                    .difference(changes.modified())
                    .difference(changes.added())
                    .difference(changes.removed());
        } catch (DocumentException e) {
            // Any client can write the annotation. If it is malformed, it exempts no fields.
            return FieldSet.EMPTY;
        }
    }

    /** Updates the annotation, if present, to the newly applied configuration. */
    void refresh(ObjectNode object, ObjectNode configuration) {
        if (text(object).isEmpty()
                || !(object.path("metadata").path("annotations") instanceof ObjectNode annotations)) {
            return;
        }
        annotations.put(ANNOTATION, written(configuration.deepCopy()));
        int size = 0;
        for (Map.Entry<String, JsonNode> annotation : annotations.properties()) {
            size += annotation.getKey().length() + annotation.getValue().asText().length();
        }
        if (size > ANNOTATIONS_LIMIT) {
            annotations.remove(ANNOTATION);
        }
    }

    private static String written(ObjectNode configuration) {
        if (configuration.path("metadata").path("annotations") instanceof ObjectNode annotations) {
            annotations.remove(ANNOTATION);
        }
        try {
            return JSON.writeValueAsString(configuration) + "\n";
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree can always be written", e);
        }
    }

    private String text(ObjectNode object) {
        boolean concerned = applier.name().equals(MANAGER) && applier.subresource().isEmpty();
        return concerned ? object.path("metadata").path("annotations").path(ANNOTATION).asText("") : "";
    }
}
