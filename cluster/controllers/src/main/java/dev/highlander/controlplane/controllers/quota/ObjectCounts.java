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
 * Counts the objects of any resource that a quota names, built in or custom. A resource is followed from the first time that somebody asks
 * for it; of its objects only their names are kept. Thread-safe.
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
    /** Guarded by this: by the resource's name with its group, as {@code deployments.apps}. */
    private final Map<String, Informer<GenericKubernetesResource>> followed = new HashMap<>();

    /**
     * Counts nothing yet.
     *
     * @param changed told of the namespace whenever an object that is counted came or went
     */
    ObjectCounts(KubernetesClient client, Consumer<String> changed, TimeSource time) {
        this.informers = Informers.withResync(time);
        this.client = client;
        this.discovery = new Discovery(client);
        this.changed = changed;
    }

    /**
     * How many objects of a resource a namespace has.
     *
     * @param resource its plural and, after a point, its group; the plural alone for the core group
     * @return null if there is no such resource, or if they cannot be counted yet: ask again later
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
