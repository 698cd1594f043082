package dev.highlander.controlplane.controllers.garbage;

import dev.highlander.controlplane.controllers.discovery.ApiResource;
import dev.highlander.controlplane.controllers.discovery.Discovery;
import dev.highlander.controlplane.controllers.discovery.MetadataClient;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Backoff;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.informer.Omissions;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The garbage collector: watches every deletable resource and acts on owner references.
 *
 * <p>Informers for custom resources follow their CRDs. An owner that is missing from the cache is looked up on the API
 * server before its dependents are deleted. Orphaning and foreground deletion need <em>all</em> dependents, so they
 * wait until every informer has synced.
 */
public final class GarbageCollector implements ControlLoop {
    private static final Logger log = LoggerFactory.getLogger(GarbageCollector.class);
    /** Events are numerous and take no part in ownership. */
    private static final Set<String> IGNORED = Set.of("events");
    /** Fields that are irrelevant to ownership. */
    private static final Omissions UNREAD = Omissions.NONE.and(ObjectMeta.class, "labels", "annotations")
            .and(GenericKubernetesResource.class, "spec", "status", "data", "stringData", "binaryData");
    private static final Duration REDISCOVER = Duration.ofSeconds(30);
    private static final Duration NOT_SYNCED = Duration.ofMillis(200);
    private static final String DISCOVER = "resources";
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(20), 2, Duration.ofSeconds(30), 0.2);

    private final KubernetesClient client;
    private final Discovery discovery;
    private final GarbageClient collector;
    private final OwnerGraph graph = new OwnerGraph();
    private final Informers informers;
    private final Controller<String> controller;
    private final Controller<String> resources;
    /** Used only by the {@link #resources} controller, whose single key is never processed concurrently. */
    private final Map<ApiResource, Informer<?>> watched = new HashMap<>();
    /** The latest discovery result. */
    private volatile Discovery.Found served = new Discovery.Found(List.of(), Map.of());
    /** Whether the latest discovery succeeded for every API group. */
    private volatile boolean complete;

    /** Creates the collector without starting it. */
    public GarbageCollector(KubernetesClient client, MetadataClient metadata,
            Informer<CustomResourceDefinition> definitions,
            TimeSource time, int workers) {
        this.informers = Informers.withResync(time);
        this.client = client;
        this.discovery = new Discovery(client);
        this.collector = new GarbageClient(metadata);
        this.controller = Controller.named("garbage-collector").reconciler(this::reconcile).workers(workers)
                .backoff(BACKOFF)
                .time(time)
                .build();
        this.resources = Controller.named("garbage-collector-resources").reconciler(this::discover).backoff(BACKOFF)
                .time(time).build();
        definitions.feed(_ -> List.of(DISCOVER), resources::enqueue);
    }

    /** Starts to watch and to collect. */
    @Override
    public void start() {
        controller.start();
        resources.start();
        resources.enqueue(DISCOVER);
    }

    /** Returns the number of objects in the owner graph. */
    public int size() {
        return graph.size();
    }

    /** Whether discovery succeeded and every informer has synced. */
    public boolean complete() {
        return complete && informers.synced();
    }

    @Override
    public void close() {
        resources.close();
        controller.close();
        informers.close();
    }

    /** Runs discovery, and starts or stops informers to match. */
    private Outcome discover(String once) {
        Discovery.Found found = discovery.ask();
        Set<ApiResource> wanted = new HashSet<>();
        for (ApiResource resource : found.resources()) {
            if (resource.can("delete") && resource.can("list") && resource.can("watch")
                    && !IGNORED.contains(resource.plural())) {
                wanted.add(resource);
            }
        }
        Set<ApiResource> obsolete = new HashSet<>(watched.keySet());
        obsolete.removeAll(wanted);
        // Keep the informers of a group whose discovery failed: its objects still exist.
        obsolete.removeIf(resource -> found.failures().containsKey(resource.apiVersion()));
        for (ApiResource resource : obsolete) {
            Informer<?> informer = watched.remove(resource);
            if (informer != null) {
                informers.stop(informer);
            }
            graph.forget(resource);
        }
        for (ApiResource resource : wanted) {
            watched.computeIfAbsent(resource, this::watch);
        }
        served = found;
        complete = found.failures().isEmpty();
        return Outcome.again(REDISCOVER);
    }

    private Informer<GenericKubernetesResource> watch(ApiResource resource) {
        return informers.watch(client, GenericKubernetesResource.class, resource.apiVersion(), resource.plural())
                .metadataOnly().without(UNREAD).handler(new View(resource)).start();
    }

    private Outcome reconcile(String uid) {
        GraphNode item = graph.find(uid);
        if (item == null) {
            return Outcome.done();
        }
        if ((item.orphansDependents() || item.waitsForDependents()) && !complete()) {
            return Outcome.again(NOT_SYNCED);
        }
        try {
            apply(GarbageAction.decide(item, graph.dependents(uid), one -> graph.waitsFor(one, uid),
                    owner -> ownerState(item, owner)));
            return Outcome.done();
        } catch (KubernetesClientException e) {
            if (e.getCode() == 409) {
                // The cache was stale; retry once it has caught up.
                return Outcome.again(NOT_SYNCED);
            }
            throw e;
        }
    }

    private GarbageAction.OwnerState ownerState(GraphNode item, GraphNode.Owner reference) {
        if (graph.isGone(reference.uid())) {
            return GarbageAction.OwnerState.ABSENT;
        }
        GraphNode owner = graph.find(reference.uid());
        if (owner == null) {
            ApiResource resource = served.find(reference.apiVersion(), reference.kind()).orElse(null);
            if (resource == null) {
                // The CRD may be installed later, so an unknown kind never justifies a deletion.
                throw new IllegalStateException("owner " + reference.kind() + " " + reference.name() + " of "
                        + item.resource().kind() + " "
                        + item.name() + " has the unknown kind " + reference.apiVersion() + " " + reference.kind());
            }
            if (resource.namespaced() && item.name().namespace().isEmpty()) {
                return GarbageAction.OwnerState.INVALID;
            }
            String namespace = resource.namespaced() ? item.name().namespace() : "";
            owner = collector.read(resource, NamespacedName.of(namespace, reference.name()));
            if (owner == null || !owner.uid().equals(reference.uid())) {
                graph.markGone(reference.uid());
                return GarbageAction.OwnerState.ABSENT;
            }
        }
        if (!owner.name().namespace().isEmpty() && !owner.name().namespace().equals(item.name().namespace())) {
            return GarbageAction.OwnerState.INVALID;
        }
        return owner.waitsForDependents() ? GarbageAction.OwnerState.WAITING : GarbageAction.OwnerState.EXISTS;
    }

    private void apply(GarbageAction action) {
        switch (action) {
            case GarbageAction.Keep _ -> {
            }
            case GarbageAction.SetOwners(GraphNode item, List<GraphNode.Owner> owners) ->
                collector.setOwners(item, owners);
            case GarbageAction.Delete(GraphNode item, String policy, List<GraphNode> unblock) -> {
                unblock.forEach(dependent -> unblock(dependent, item.uid()));
                collector.delete(item, policy);
                log.debug("kind={} name={} uid={} deleted policy={}: its owners are gone", item.resource().kind(),
                        item.name(),
                        item.uid(), policy);
            }
            case GarbageAction.OrphanDependents(GraphNode item, List<GraphNode> dependents) -> {
                for (GraphNode dependent : dependents) {
                    collector.setOwners(dependent,
                            dependent.owners().stream().filter(owner -> !owner.uid().equals(item.uid())).toList());
                }
                collector.dropFinalizer(item, GraphNode.ORPHAN);
            }
            case GarbageAction.Release(GraphNode item) -> collector.dropFinalizer(item, GraphNode.FOREGROUND);
            case GarbageAction.Await(_, List<GraphNode> blocking) -> blocking.stream().filter(one -> !one.deleting())
                    .forEach(one -> controller.enqueue(one.uid()));
        }
    }

    private void unblock(GraphNode dependent, String ownerUid) {
        collector.setOwners(dependent,
                dependent.owners().stream()
                        .map(owner -> owner.uid().equals(ownerUid)
                                ? new GraphNode.Owner(owner.apiVersion(), owner.kind(), owner.name(), owner.uid(),
                                        owner.controller(), false)
                                : owner)
                        .toList());
    }

    private void enqueue(Collection<String> uids) {
        uids.forEach(controller::enqueue);
    }

    /** Applies one resource's watch events to the owner graph. */
    private final class View implements ResourceEventHandler<GenericKubernetesResource> {
        private final ApiResource resource;

        View(ApiResource resource) {
            this.resource = resource;
        }

        @Override
        public void onAdd(GenericKubernetesResource added) {
            enqueue(graph.put(GraphNode.of(resource, added)));
        }

        @Override
        public void onUpdate(GenericKubernetesResource before, GenericKubernetesResource after) {
            if (!before.getMetadata().getUid().equals(after.getMetadata().getUid())) {
                // The object was deleted and recreated between two lists.
                enqueue(graph.remove(before.getMetadata().getUid()));
            }
            enqueue(graph.put(GraphNode.of(resource, after)));
        }

        @Override
        public void onDelete(GenericKubernetesResource last, boolean finalStateUnknown) {
            enqueue(graph.remove(last.getMetadata().getUid()));
        }
    }
}
