package dev.highlander.controlplane.controllers.quota;

import dev.highlander.controlplane.controllers.discovery.ApiResource;
import dev.highlander.controlplane.controllers.discovery.Discovery;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.informer.Omissions;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts objects of any built-in or custom resource for object count quotas. Starts a metadata-only informer when a
 * resource is first requested. Thread-safe.
 */
final class ObjectCounts implements AutoCloseable {
    private static final String BY_NAMESPACE = "namespace";
    private static final Omissions NAMES = Omissions.NONE.and(ObjectMeta.class, "annotations", "labels",
            "ownerReferences", "finalizers");
    private static final Duration FIRST_LIST = Duration.ofSeconds(5);

    private final KubernetesClient client;
    private final Discovery discovery;
    private final Consumer<String> changed;
    private final Informers informers;
    /** The informers by qualified resource name, such as {@code deployments.apps}. Guarded by this. */
    private final Map<String, Informer<GenericKubernetesResource>> followed = new HashMap<>();

    /**
     * Creates a counter.
     *
     * @param changed receives the namespace whenever a counted object changes
     */
    ObjectCounts(KubernetesClient client, Consumer<String> changed, TimeSource time) {
        this.informers = Informers.withResync(time);
        this.client = client;
        this.discovery = new Discovery(client);
        this.changed = changed;
    }

    /**
     * Counts a resource's objects in a namespace.
     *
     * @param resource {@code plural.group}, or the plural alone for the core group
     * @return null if the resource is unknown or not synced yet; retry later
     */
    @Nullable
    Integer count(String namespace, String resource) throws InterruptedException {
        Informer<GenericKubernetesResource> informer = follow(resource);
        return informer == null || !informers.awaitSync(FIRST_LIST)
                ? null
                : informer.byIndex(BY_NAMESPACE, namespace).size();
    }

    private synchronized @Nullable Informer<GenericKubernetesResource> follow(String resource) {
        Informer<GenericKubernetesResource> known = followed.get(resource);
        if (known != null) {
            return known;
        }
        for (ApiResource one : discovery.ask().resources()) {
            String name = one.group().isEmpty() ? one.plural() : one.plural() + "." + one.group();
            if (name.equals(resource) && one.namespaced() && one.can("list") && one.can("watch")) {
                Informer<GenericKubernetesResource> informer = informers
                        .watch(client, GenericKubernetesResource.class, one.apiVersion(), one.plural()).metadataOnly()
                        .without(NAMES)
                        .index(BY_NAMESPACE, object -> List.of(object.getMetadata().getNamespace()))
                        .feed(object -> object.getMetadata().getNamespace(), changed).start();
                followed.put(resource, informer);
                return informer;
            }
        }
        return null;
    }

    /** Ends all informers. */
    @Override
    public void close() {
        informers.close();
    }
}
