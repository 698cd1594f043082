package dev.highlander.controlplane.controllers.namespace;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.discovery.ApiResource;
import dev.highlander.controlplane.controllers.discovery.MetadataClient;
import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListMeta;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Deletes one resource's objects in one namespace page by page. That bounds each request's time and memory, even with
 * many objects or at low priority.
 */
final class PagedDeletion {
    private static final DeleteOptions OPTIONS = new DeleteOptionsBuilder().withPropagationPolicy("Background").build();

    private final MetadataClient metadata;
    private final ApiResource resource;
    private final String namespace;
    private final long pageSize;

    PagedDeletion(MetadataClient metadata, ApiResource resource, String namespace, long pageSize) {
        this.metadata = metadata;
        this.resource = resource;
        this.namespace = namespace;
        this.pageSize = pageSize;
    }

    /**
     * Deletes every object, and then reports those that are still there.
     *
     * @throws KubernetesClientException if a request is rejected
     */
    void run(Consumer<ObjectMeta> remaining) {
        // Most resources have nothing in most namespaces, which one request shows.
        GenericKubernetesResourceList first = list("");
        if (first.getItems().isEmpty() && next(first.getMetadata()).isEmpty()) {
            return;
        }
        forEachPage(token -> {
            GenericKubernetesResourceList page = token.isEmpty() ? first : list(token);
            delete(token, page.getItems());
            return next(page.getMetadata());
        });
        forEachPage(token -> {
            GenericKubernetesResourceList page = list(token);
            page.getItems().forEach(object -> remaining.accept(object.getMetadata()));
            return next(page.getMetadata());
        });
    }

    /** Calls {@code page} with each continue token, beginning with none; it returns the next one. */
    private static void forEachPage(UnaryOperator<String> page) {
        String token = "";
        do {
            try {
                token = page.apply(token);
            } catch (KubernetesClientException e) {
                // A busy server soon compacts a list's revision, and then offers a token for the same position in the newest one.
                Status status = e.getStatus();
                String offered = e.getCode() == 410 && status != null ? next(status.getMetadata()) : "";
                if (offered.isEmpty() || offered.equals(token)) {
                    throw e;
                }
                token = offered;
            }
        } while (!token.isEmpty());
    }

    private GenericKubernetesResourceList list(String token) {
        return metadata.resources(resource).inNamespace(namespace).list(
                new ListOptionsBuilder().withLimit(pageSize).withContinue(token.isEmpty() ? null : token).build());
    }

    private void delete(String token, List<GenericKubernetesResource> page) {
        if (page.stream().allMatch(object -> isInGracePeriod(object.getMetadata()))) {
            return;
        }
        if (resource.can("deletecollection")) {
            metadata.delete(resource.path(namespace) + "?limit=" + pageSize
                    + (token.isEmpty() ? "" : "&continue=" + URLEncoder.encode(token, StandardCharsets.UTF_8)),
                    OPTIONS);
            return;
        }
        for (GenericKubernetesResource object : page) {
            try {
                metadata.delete(resource.path(namespace) + "/" + object.getMetadata().getName(), OPTIONS);
            } catch (KubernetesClientException e) {
                if (e.getCode() != 404) {
                    throw e;
                }
            }
        }
    }

    /** Deleting such an object again changes nothing; with finalizers it may remove {@code orphan} or {@code foregroundDeletion}. */
    private static boolean isInGracePeriod(ObjectMeta object) {
        return object.getDeletionTimestamp() != null
                && requireNonNullElse(object.getDeletionGracePeriodSeconds(), 0L) > 0
                && requireNonNullElse(object.getFinalizers(), List.<String>of()).isEmpty();
    }

    private static String next(@Nullable ListMeta list) {
        return list == null ? "" : requireNonNullElse(list.getContinue(), "");
    }
}
