package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Carries custom resources from one version of their definition to another. For any number of threads. */
@FunctionalInterface
public interface VersionConverter {
    /** Changes the name of the version and nothing else ({@code strategy: None}). */
    VersionConverter RENAMING = (objects, apiVersion) -> objects.stream().map(object -> {
        ObjectNode other = object.objectNode();
        other.setAll(object);
        return other.put("apiVersion", apiVersion);
    }).toList();

    /**
     * The objects in another version, in their order; the given ones are not changed.
     *
     * @param objects at least one, each in any version but the wanted one
     * @param apiVersion the wanted version, for example {@code example.com/v2}
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 500 if they cannot be converted
     */
    List<ObjectNode> convert(List<ObjectNode> objects, String apiVersion);
}
