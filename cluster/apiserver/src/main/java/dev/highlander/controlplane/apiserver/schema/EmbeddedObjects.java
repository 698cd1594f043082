package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;
import java.util.List;
import java.util.Locale;

/** Validates the apiVersion, kind and metadata of an {@code x-kubernetes-embedded-resource}. */
final class EmbeddedObjects {
    private EmbeddedObjects() {}

    static void check(SchemaNode schema, JsonNode object, FieldPath path, Problems problems) {
        if (!schema.embeddedObject() || !object.isObject() || path.equals(FieldPath.ROOT)) {
            return;
        }
        for (String name : List.of("apiVersion", "kind")) {
            JsonNode value = object.get(name);
            if (value == null) {
                problems.required(path.field(name), "");
                continue;
            }
            String fault = fault(name, value);
            if (!fault.isEmpty()) {
                problems.add(FieldProblem.Kind.INVALID, path.field(name),
                        "Invalid value: " + GoSyntax.badValue(value) + ": " + fault);
            }
        }
        SchemaNode metadataSchema = schema.known("metadata");
        if (metadataSchema != null && object.get("metadata") instanceof ObjectNode metadata) {
            metadataSchema.behavior().validate(metadata, path.field("metadata"), problems);
        }
    }

    /** Returns the error in an apiVersion or kind, or empty. */
    private static String fault(String name, JsonNode value) {
        if (!value.isTextual()) {
            return "must be a string";
        }
        String text = value.textValue();
        if (text.isEmpty()) {
            return "must not be empty";
        }
        if (name.equals("apiVersion")) {
            return text.indexOf('/') == text.lastIndexOf('/') ? "" : "unexpected GroupVersion string: " + text;
        }
        List<String> faults = NameFormats.dns1035Label(text.toLowerCase(Locale.ROOT));
        return faults.isEmpty() ? "" : "may have mixed case, but should otherwise match: " + String.join(",", faults);
    }
}
