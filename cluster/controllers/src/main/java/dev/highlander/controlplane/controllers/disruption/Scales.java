package dev.highlander.controlplane.controllers.disruption;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.controlplane.controllers.discovery.ApiResource;
import dev.highlander.controlplane.controllers.discovery.Discovery;
import dev.highlander.controlplane.controllers.loop.ClusterView;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Looks up the desired replicas of pods' controllers. Custom kinds are read through their scale subresource. */
final class Scales {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ClusterView view;
    private final Discovery discovery;

    /**
     * The result of a lookup.
     *
     * @param pods the total desired replicas
     * @param unmanaged pods without a controller, which are not included
     */
    record Sum(int pods, List<String> unmanaged) {}

    /** A controller's scale cannot be determined. */
    static final class UnknownScaleException extends Exception {
        private static final long serialVersionUID = 1L;

        UnknownScaleException(String message) {
            super(message);
        }
    }

    Scales(ClusterView view) {
        this.view = view;
        this.discovery = new Discovery(view.client());
        view.all(ReplicationController.class);
        view.all(ReplicaSet.class);
        view.all(Deployment.class);
        view.all(StatefulSet.class);
    }

    /**
     * Sums the scales of the pods' controllers.
     *
     * @throws UnknownScaleException if one of them has no scale
     */
    Sum of(List<Pod> pods) throws UnknownScaleException {
        Map<String, Integer> scales = new HashMap<>();
        Set<String> asked = new HashSet<>();
        List<String> unmanaged = new ArrayList<>();
        for (Pod pod : pods) {
            OwnerReference owner = ClusterView.controllerOf(pod);
            if (owner == null) {
                unmanaged.add(pod.getMetadata().getName());
            } else if (asked.add(owner.getUid())) {
                scale(pod, owner, scales);
            }
        }
        return new Sum(scales.values().stream().mapToInt(Integer::intValue).sum(), unmanaged);
    }

    /** Records the scale under the top-level controller's UID, because several ReplicaSets may share a Deployment. */
    private void scale(Pod pod, OwnerReference owner, Map<String, Integer> scales) throws UnknownScaleException {
        String namespace = pod.getMetadata().getNamespace();
        switch (owner.getApiVersion() + "/" + owner.getKind()) {
            case "v1/ReplicationController" -> note(find(ReplicationController.class, namespace, owner), scales,
                    found -> found.getSpec().getReplicas());
            case "apps/v1/StatefulSet" -> note(find(StatefulSet.class, namespace, owner), scales,
                    found -> found.getSpec().getReplicas());
            case "apps/v1/ReplicaSet" -> {
                ReplicaSet set = find(ReplicaSet.class, namespace, owner);
                OwnerReference above = set == null ? null : ClusterView.controllerOf(set);
                Deployment deployment = above == null || !above.getKind().equals("Deployment")
                        ? null
                        : find(Deployment.class, namespace, above);
                if (deployment != null) {
                    note(deployment, scales, found -> found.getSpec().getReplicas());
                } else {
                    note(set, scales, found -> found.getSpec().getReplicas());
                }
            }
            default -> scales.put(owner.getUid(), ask(namespace, owner));
        }
    }

    private <T extends HasMetadata> @Nullable T find(Class<T> type, String namespace, OwnerReference owner) {
        T found = view.all(type).get(namespace + "/" + owner.getName());
        return found != null && found.getMetadata().getUid().equals(owner.getUid()) ? found : null;
    }

    /** Records an owner's replicas. A deleted owner counts as zero. */
    private static <T extends HasMetadata> void note(@Nullable T owner, Map<String, Integer> scales,
            Function<T, @Nullable Integer> replicas) {
        if (owner != null) {
            scales.put(owner.getMetadata().getUid(), requireNonNullElse(replicas.apply(owner), 1));
        }
    }

    private int ask(String namespace, OwnerReference owner) throws UnknownScaleException {
        Optional<ApiResource> resource = discovery.ask().find(owner.getApiVersion(), owner.getKind());
        String name = owner.getKind() + " " + namespace + "/" + owner.getName();
        if (resource.isEmpty()) {
            throw new UnknownScaleException("the pods' controller " + name + " is of a kind that is not served");
        }
        try {
            JsonNode scale = JSON
                    .readTree(view.client().raw(resource.get().path(namespace) + "/" + owner.getName() + "/scale"));
            return scale.path("spec").path("replicas").asInt(0);
        } catch (KubernetesClientException e) {
            if (e.getCode() == 404 || e.getCode() == 405) {
                throw new UnknownScaleException(name + " does not implement the scale subresource");
            }
            throw e;
        } catch (IOException e) {
            throw new UnknownScaleException("the scale of " + name + " cannot be read: " + e.getMessage());
        }
    }
}
