package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The result of decoding a request body.
 *
 * @param object the pruned and normalized tree, without defaults; owned by the caller
 * @param warnings the warnings about unknown and duplicate fields
 */
public record Decoded(ObjectNode object, List<String> warnings) {
    public Decoded {
        warnings = List.copyOf(warnings);
    }

    /** The paths of the fields that the schema does not know, for example {@code spec.nonsense}. */
    public List<String> unknownFields() {
        return warnings.stream()
                .filter(warning -> warning.startsWith(TreeReader.UNKNOWN_FIELD))
                .map(warning -> warning.substring(TreeReader.UNKNOWN_FIELD.length() + 2, warning.length() - 1))
                .toList();
    }

    /** The warnings about duplicate fields. */
    public List<String> duplicateFields() {
        return warnings.stream().filter(warning -> !warning.startsWith(TreeReader.UNKNOWN_FIELD)).toList();
    }
}
