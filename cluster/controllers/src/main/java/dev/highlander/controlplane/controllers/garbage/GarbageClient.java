package dev.highlander.controlplane.controllers.garbage;

import dev.highlander.controlplane.controllers.discovery.ApiResource;
import dev.highlander.controlplane.controllers.discovery.MetadataClient;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The garbage collector's API calls. Every write has UID and resourceVersion preconditions, so it conflicts if the
 * object has changed. That change then requeues the object.
 */
final class GarbageClient {
    private final MetadataClient metadata;

    GarbageClient(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** Reads an object from the API server; null if it does not exist. */
    @Nullable
    GraphNode read(ApiResource resource, NamespacedName name) {
        GenericKubernetesResource found = operation(resource, name).get();
        return found == null ? null : GraphNode.of(resource, found);
    }

    /** Deletes an object, ignoring one that is already gone. */
    void delete(GraphNode item, String policy) {
        var options = new DeleteOptionsBuilder().withPropagationPolicy(policy).withNewPreconditions()
                .withUid(item.uid())
                .withResourceVersion(item.version()).endPreconditions().build();
        try {
            metadata.delete(path(item), options);
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }

    void setOwners(GraphNode item, List<GraphNode.Owner> owners) {
        patch(item, "ownerReferences", owners.stream().map(GarbageClient::reference).toList());
    }

    void dropFinalizer(GraphNode item, String finalizer) {
        patch(item, "finalizers", item.finalizers().stream().filter(one -> !one.equals(finalizer)).toList());
    }

    private void patch(GraphNode item, String field, List<?> values) {
        Map<String, @Nullable Object> meta = new LinkedHashMap<>();
        meta.put("uid", item.uid());
        meta.put("resourceVersion", item.version());
        // Remove the field instead of writing an empty list.
        meta.put(field, values.isEmpty() ? null : values);
        try {
            operation(item.resource(), item.name()).patch(PatchContext.of(PatchType.JSON_MERGE),
                    Serialization.asJson(Map.of("metadata", meta)));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }

    private Resource<GenericKubernetesResource> operation(ApiResource resource, NamespacedName name) {
        var all = metadata.resources(resource);
        return resource.namespaced()
                ? all.inNamespace(name.namespace()).withName(name.name())
                : all.withName(name.name());
    }

    private static String path(GraphNode item) {
        return item.resource().path(item.name().namespace()) + "/" + item.name().name();
    }

    private static Map<String, Object> reference(GraphNode.Owner owner) {
        Map<String, Object> reference = new LinkedHashMap<>();
        reference.put("apiVersion", owner.apiVersion());
        reference.put("kind", owner.kind());
        reference.put("name", owner.name());
        reference.put("uid", owner.uid());
        // Omit false flags: false and unset were not distinguished when reading.
        if (owner.controller()) {
            reference.put("controller", true);
        }
        if (owner.blocks()) {
            reference.put("blockOwnerDeletion", true);
        }
        return reference;
    }
}
