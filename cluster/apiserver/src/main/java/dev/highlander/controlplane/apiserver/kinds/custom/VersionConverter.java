package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Converts custom resources between the versions of their CRD. Implementations must be thread-safe. */
@FunctionalInterface
public interface VersionConverter {
    /** Changes only the apiVersion ({@code strategy: None}). */
    VersionConverter RENAMING = (objects, apiVersion) -> objects.stream().map(object -> {
        ObjectNode other = object.objectNode();
        other.setAll(object);
        return other.put("apiVersion", apiVersion);
    }).toList();

    /**
     * Returns converted copies in the same order.
     *
     * @param objects at least one object, none of them in the target version
     * @param apiVersion the target version, for example {@code example.com/v2}
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 500 if the conversion fails
     */
    List<ObjectNode> convert(List<ObjectNode> objects, String apiVersion);
}
