package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.kinds.ScalePaths;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;

/**
 * Validates the replica counts and the selector that a custom resource's scale subresource exposes. These checks are
 * not ratcheted.
 */
final class ScaleRules {
    private ScaleRules() {}

    static void validateSpec(ObjectNode object, ScalePaths paths, Problems problems) {
        replicas(object, paths.specReplicas(), problems);
    }

    static void validateStatus(ObjectNode object, ScalePaths paths, Problems problems) {
        replicas(object, paths.statusReplicas(), problems);
        String selector = paths.selector();
        if (selector != null) {
            read(object, selector, TextNode.valueOf(""), problems);
        }
    }

    private static void replicas(ObjectNode object, String pointer, Problems problems) {
        JsonNode replicas = read(object, pointer, IntNode.valueOf(0), problems);
        if (replicas.longValue() < 0) {
            problems.invalid(path(pointer), replicas, "should be a non-negative integer");
        } else if (replicas.longValue() > Integer.MAX_VALUE) {
            problems.invalid(path(pointer), replicas, "should be less than or equal to " + Integer.MAX_VALUE);
        }
    }

    /**
     * Returns the value at the pointer, or a missing node if it is absent or its type differs from that of
     * {@code zero}.
     */
    private static JsonNode read(ObjectNode object, String pointer, JsonNode zero, Problems problems) {
        JsonNode value = object;
        String expected = GoSyntax.type(zero);
        for (String name : pointer.substring(1).split("/", -1)) {
            if (value.isNull() || value.isMissingNode()) {
                return MissingNode.getInstance();
            }
            if (!value.isObject()) {
                expected = "map[string]interface{}";
                break;
            }
            value = value.path(name);
        }
        if (value.isMissingNode() || GoSyntax.type(value).equals(expected)) {
            return value;
        }
        problems.invalid(path(pointer), zero, path(pointer) + " accessor error: " + GoSyntax.plain(value)
                + " is of the type " + GoSyntax.type(value) + ", expected " + expected);
        return MissingNode.getInstance();
    }

    private static FieldPath path(String pointer) {
        return FieldPath.of(pointer.replace('/', '.'));
    }
}
