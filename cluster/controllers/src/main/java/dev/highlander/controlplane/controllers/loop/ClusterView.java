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
 * The context that all controllers share: one informer per kind, one event recorder per component, the client and the
 * clocks.
 *
 * <p>Request informers in a controller's constructor, because controllers start once the informers requested so far
 * have synced. Thread-safe.
 */
public final class ClusterView implements AutoCloseable {
    /** The index of pods by node name. */
    public static final String BY_NODE = "node";
    /**
     * The index of pods and PersistentVolumes by the {@code namespace/name} of the claims that they use or are reserved
     * for.
     */
    public static final String BY_CLAIM = "claim";
    /** The {@link #BY_CLAIM} value of volumes without a claimRef. */
    public static final String UNCLAIMED = "";
    /** The index of every kind by {@link #ownerKey}. */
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
     * Creates the context. Each informer starts when it is first requested.
     *
     * @param client the caller closes it
     * @param informers the caller closes them
     * @param time the monotonic clock for delays
     * @param clock the wall clock for statuses and events
     */
    public ClusterView(KubernetesClient client, Informers informers, TimeSource time, InstantSource clock) {
        this.client = client;
        this.informers = informers;
        this.time = time;
        this.clock = clock;
    }

    public KubernetesClient client() {
        return client;
    }

    /** The monotonic clock for delays. */
    public TimeSource time() {
        return time;
    }

    /** The wall clock for statuses and events. */
    public InstantSource clock() {
        return clock;
    }

    /** Returns the shared informer for a kind. Pods omit the fields in {@link Omissions#POD_COMMANDS}. */
    @SuppressWarnings("unchecked")
    public synchronized <T extends HasMetadata> Informer<T> all(Class<T> type) {
        return (Informer<T>) copies.computeIfAbsent(type, _ -> start(type));
    }

    /** Returns the objects that an owner controls, and the orphans in its namespace that it might adopt. */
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

    /** Returns a namespace's objects. A controller that scans all pods after each change should throttle itself. */
    public <T extends HasMetadata> List<T> inNamespace(Class<T> type, String namespace) {
        return all(type).byIndex(BY_NAMESPACE, namespace);
    }

    /** The recorder of a component's events, for example {@code deployment-controller}. */
    public synchronized Events events(String component) {
        return events.computeIfAbsent(component, name -> new Events(client, name, null, clock, time));
    }

    /** Flushes pending events. The client and informers stay open. */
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

    /** Returns the index value for a namespace's orphans, which cannot collide with a UID. */
    private static String orphansOf(@Nullable String namespace) {
        return "orphans of " + requireNonNullElse(namespace, "");
    }

    /** Returns an object's controller reference, or null. */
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

    /** Returns the claims that a pod uses. An ephemeral volume's claim is named after the pod and the volume. */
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

    /** Returns the claim in a volume's claimRef, if any. */
    public static List<NamespacedName> claimOf(PersistentVolume volume) {
        ObjectReference claim = volume.getSpec().getClaimRef();
        return claim == null || claim.getName() == null
                ? List.of()
                : List.of(NamespacedName.of(requireNonNullElse(claim.getNamespace(), ""), claim.getName()));
    }
}
