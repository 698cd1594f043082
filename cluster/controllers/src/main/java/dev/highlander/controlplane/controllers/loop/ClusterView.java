package dev.highlander.controlplane.controllers.loop;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.informer.Omissions;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What all control loops share: one local copy of each kind of object, one recorder of events for each component, the client and the clocks.
 *
 * <p>Ask for a kind while a loop is being made, not later: loops start when the copies that were asked for are complete. Thread-safe.
 */
public final class ClusterView implements AutoCloseable {
    /** An index of pods: those bound to the node of that name. */
    public static final String BY_NODE = "node";
    /** An index of pods and of volumes: those that use a claim, or are kept for it, by its {@code namespace/name}. */
    public static final String BY_CLAIM = "claim";
    /** The value in {@link #BY_CLAIM} of volumes that are kept for no claim. */
    public static final String UNCLAIMED = "";
    /** An index of all kinds: by what {@link #ownerKey} gives. */
    private static final String BY_OWNER = "owner";
    private static final String BY_NAMESPACE = "namespace";

    private final KubernetesClient client;
    private final Informers informers;
    private final TimeSource time;
    private final InstantSource clock;
    // Both guarded by this.
    private final Map<Class<?>, Informer<?>> copies = new HashMap<>();
    private final Map<String, Events> events = new HashMap<>();

    /**
     * An empty view; copies begin to fill when they are first asked for.
     *
     * @param client stays the caller's
     * @param informers stay the caller's
     * @param time the clock for everything that waits
     * @param clock the time of day for statuses and events
     */
    public ClusterView(KubernetesClient client, Informers informers, TimeSource time, InstantSource clock) {
        this.client = client;
        this.informers = informers;
        this.time = time;
        this.clock = clock;
    }

    /** Reaches the API server. */
    public KubernetesClient client() {
        return client;
    }

    /** The clock for everything that waits. */
    public TimeSource time() {
        return time;
    }

    /** The time of day for statuses and events. */
    public InstantSource clock() {
        return clock;
    }

    /** The local copy of all objects of a kind. Pods come without what only their node needs ({@link Omissions#POD_COMMANDS}). */
    @SuppressWarnings("unchecked")
    public synchronized <T extends HasMetadata> Informer<T> all(Class<T> type) {
        return (Informer<T>) copies.computeIfAbsent(type, _ -> start(type));
    }

    /** What an owner may have to do with: the objects that it controls, and those of its namespace that nobody controls. */
    public <T extends HasMetadata> List<T> candidates(Class<T> type, HasMetadata owner) {
        Informer<T> copy = all(type);
        List<T> found = new ArrayList<>(copy.byIndex(BY_OWNER, owner.getMetadata().getUid()));
        found.addAll(copy.byIndex(BY_OWNER, orphansOf(owner.getMetadata().getNamespace())));
        return found;
    }

    /** The objects that an owner controls. */
    public <T extends HasMetadata> List<T> controlledBy(Class<T> type, HasMetadata owner) {
        return controlledBy(type, owner.getMetadata().getUid());
    }

    /** The objects that the owner of that uid controls. */
    public <T extends HasMetadata> List<T> controlledBy(Class<T> type, String owner) {
        return all(type).byIndex(BY_OWNER, owner);
    }

    /** The objects of a namespace. Pods may be many: who looks through them all after each change shall keep a pace. */
    public <T extends HasMetadata> List<T> inNamespace(Class<T> type, String namespace) {
        return all(type).byIndex(BY_NAMESPACE, namespace);
    }

    /** The recorder of a component's events, for example {@code deployment-controller}. */
    public synchronized Events events(String component) {
        return events.computeIfAbsent(component, name -> new Events(client, name, null, clock, time));
    }

    /** Writes the events that wait. Client and informers stay open. */
    @Override
    public void close() {
        List<Events> recorders;
        synchronized (this) {
            recorders = List.copyOf(events.values());
        }
        recorders.forEach(Events::close);
    }

    private <T extends HasMetadata> Informer<T> start(Class<T> type) {
        Informers.Source<T> source = informers.watch(client, type).index(BY_OWNER, object -> List.of(ownerKey(object)))
                .index(BY_NAMESPACE, object -> List.of(requireNonNullElse(object.getMetadata().getNamespace(), "")));
        if (type == Pod.class) {
            source = source.without(Omissions.POD_COMMANDS).index(BY_NODE, object -> nodeOf((Pod) object))
                    .index(BY_CLAIM, object -> claimsOf((Pod) object).stream().map(NamespacedName::toString).toList());
        }
        if (type == PersistentVolume.class) {
            source = source.index(BY_CLAIM, object -> List.of(claimOf((PersistentVolume) object).stream()
                    .map(NamespacedName::toString).findFirst().orElse(UNCLAIMED)));
        }
        return source.start();
    }

    private static String ownerKey(HasMetadata object) {
        OwnerReference controller = controllerOf(object);
        return controller == null
                ? orphansOf(object.getMetadata().getNamespace())
                : requireNonNullElse(controller.getUid(), "");
    }

    /** No uid looks like this. */
    private static String orphansOf(@Nullable String namespace) {
        return "orphans of " + requireNonNullElse(namespace, "");
    }

    /** The reference to the one owner that controls an object, or null. */
    public static @Nullable OwnerReference controllerOf(HasMetadata object) {
        for (OwnerReference owner : requireNonNullElse(object.getMetadata().getOwnerReferences(),
                List.<OwnerReference>of())) {
            if (Boolean.TRUE.equals(owner.getController())) {
                return owner;
            }
        }
        return null;
    }

    private static List<String> nodeOf(Pod pod) {
        String node = pod.getSpec().getNodeName();
        return node == null || node.isEmpty() ? List.of() : List.of(node);
    }

    /** The claims that a pod uses; one that was made for a volume of its own is called after both. */
    public static List<NamespacedName> claimsOf(Pod pod) {
        List<NamespacedName> claims = new ArrayList<>();
        for (Volume volume : requireNonNullElse(pod.getSpec().getVolumes(), List.<Volume>of())) {
            if (volume.getPersistentVolumeClaim() != null) {
                claims.add(NamespacedName.of(pod.getMetadata().getNamespace(),
                        volume.getPersistentVolumeClaim().getClaimName()));
            } else if (volume.getEphemeral() != null) {
                claims.add(NamespacedName.of(pod.getMetadata().getNamespace(),
                        pod.getMetadata().getName() + "-" + volume.getName()));
            }
        }
        return claims;
    }

    /** The claim that a volume is kept for, if any. */
    public static List<NamespacedName> claimOf(PersistentVolume volume) {
        ObjectReference claim = volume.getSpec().getClaimRef();
        return claim == null || claim.getName() == null
                ? List.of()
                : List.of(NamespacedName.of(requireNonNullElse(claim.getNamespace(), ""), claim.getName()));
    }
}
