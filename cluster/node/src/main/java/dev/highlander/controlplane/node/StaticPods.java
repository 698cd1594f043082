package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.manifest.Manifests;
import dev.highlander.controlplane.node.manifest.StaticPod;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the node's static pods ({@link Manifests}) and their mirror pods.
 *
 * <p>The mirror is created first, and the node runs the spec with the API server's defaults applied. A pod that the API
 * server rejects is not run. Deleting the mirror later does not stop the pod; the mirror is recreated.
 */
final class StaticPods {
    private static final Logger log = LoggerFactory.getLogger(StaticPods.class);
    /** The polling interval of the manifest directory. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final int CONFLICT = 409;
    private static final int NOT_FOUND = 404;
    private static final int CLIENT_ERROR = 400;
    private static final int SERVER_ERROR = 500;

    private final KubernetesClient client;
    private final String node;
    private final @Nullable Manifests manifests;
    private final ContainerRuntime runtime;
    private final Supplier<Collection<Pod>> pods;
    private final Consumer<PodUid> changed;
    /** The static pods by UID, with the API server's defaults. */
    private final Map<String, Pod> running = new ConcurrentHashMap<>();
    /** The UIDs of rejected pods, so that each is logged once. Used only by {@link #keep}. */
    private final Set<String> refused = new HashSet<>();

    /**
     * Creates the manager for one node.
     *
     * @param folder the manifest directory, or null
     * @param pods supplies the node's pods from the API server
     * @param changed notified of each added, changed or removed static pod
     */
    StaticPods(KubernetesClient client, String node, @Nullable Path folder, ContainerRuntime runtime,
            Supplier<Collection<Pod>> pods, Consumer<PodUid> changed) {
        this.client = client;
        this.node = node;
        this.manifests = folder == null ? null : new Manifests(folder, node);
        this.runtime = runtime;
        this.pods = pods;
        this.changed = changed;
    }

    /** Returns a pod's UID in the runtime. For a mirror pod, that is the static pod's UID. */
    static PodUid uid(Pod pod) {
        return new PodUid(StaticPod.mirrored(pod).orElse(pod.getMetadata().getUid()));
    }

    /**
     * Returns the pod to run for a UID.
     *
     * @param known the API server's pod for that UID, if any
     */
    Optional<Pod> pod(PodUid uid, Optional<Pod> known) {
        Pod own = running.get(uid.value());
        if (own != null) {
            return Optional.of(known.map(StaticPod::behind).orElse(own));
        }
        return known.filter(pod -> StaticPod.mirrored(pod).isEmpty());
    }

    /** Reads the manifests and syncs the mirror pods. Called periodically. */
    Outcome keep() throws IOException {
        if (manifests == null && pods.get().stream().allMatch(pod -> StaticPod.mirrored(pod).isEmpty())) {
            return Outcome.done();
        }
        Map<String, Pod> wanted = manifests == null ? Map.of() : manifests.read();
        for (String uid : Set.copyOf(running.keySet())) {
            if (!wanted.containsKey(uid)) {
                running.remove(uid);
                changed.accept(new PodUid(uid));
            }
        }
        refused.retainAll(wanted.keySet());
        Map<NamespacedName, Pod> shown = new HashMap<>();
        for (Pod pod : pods.get()) {
            if (StaticPod.mirrored(pod).isPresent()) {
                shown.put(NamespacedName.of(pod), pod);
            }
        }
        for (Pod pod : wanted.values()) {
            Pod mirror = shown.remove(NamespacedName.of(pod));
            if (mirror == null || !stands(mirror, pod)) {
                show(pod, mirror);
            } else if (running.put(pod.getMetadata().getUid(), StaticPod.behind(mirror)) == null) {
                changed.accept(uid(mirror));
            }
        }
        for (Pod orphan : shown.values()) {
            Optional<ObservedPod> rest = runtime.observe(uid(orphan));
            if (rest.isEmpty() || !rest.get().lives()) {
                delete(orphan);
            }
        }
        return Outcome.again(POLL_INTERVAL);
    }

    private static boolean stands(Pod mirror, Pod pod) {
        return StaticPod.mirrored(mirror).equals(Optional.of(pod.getMetadata().getUid()))
                && mirror.getMetadata().getDeletionTimestamp() == null;
    }

    private void show(Pod pod, @Nullable Pod before) {
        String uid = pod.getMetadata().getUid();
        Node self = client.nodes().withName(node).get();
        if (refused.contains(uid) || self == null) {
            return; // rejected, or the node is not registered yet
        }
        if (before != null) {
            delete(before);
        }
        try {
            Pod mirror = client.resource(StaticPod.mirror(pod, self)).create();
            if (running.put(uid, StaticPod.behind(mirror)) == null) {
                log.info("starting static pod {} uid={}", NamespacedName.of(pod), uid);
                changed.accept(new PodUid(uid));
            }
        } catch (KubernetesClientException e) {
            if (e.getCode() == CONFLICT) {
                return; // our own mirror pod is not cached yet
            }
            if (e.getCode() < CLIENT_ERROR || e.getCode() >= SERVER_ERROR) {
                throw e;
            }
            refused.add(uid);
            log.warn("static pod {} is not run, because the API server refuses it: {}", NamespacedName.of(pod),
                    e.getMessage());
        }
    }

    private void delete(Pod mirror) {
        try {
            client.raw("/api/v1/namespaces/" + mirror.getMetadata().getNamespace() + "/pods/"
                    + mirror.getMetadata().getName(), "DELETE",
                    "{\"apiVersion\":\"v1\",\"kind\":\"DeleteOptions\",\"gracePeriodSeconds\":0,\"preconditions\":{\"uid\":\""
                            + mirror.getMetadata().getUid() + "\"}}");
        } catch (KubernetesClientException e) {
            if (e.getCode() != CONFLICT && e.getCode() != NOT_FOUND) {
                throw e;
            }
        }
    }
}
