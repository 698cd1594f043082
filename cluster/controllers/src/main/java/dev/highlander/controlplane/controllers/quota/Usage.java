package dev.highlander.controlplane.controllers.quota;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Computes the quota usage of pods, Services and PVCs, by quota resource name. Other objects are only counted. Pure.
 *
 * <p>The API server's quota admission computes the same for a single object. Both follow Kubernetes' rules.
 */
final class Usage {
    private static final Quantity ONE = new Quantity("1");
    private static final List<String> STANDARD = List.of("cpu", "memory", "ephemeral-storage");

    private Usage() {}

    /** Returns a pod's usage. A finished or overdue pod counts only towards {@code count/pods}. */
    static Map<String, Quantity> of(Pod pod, Instant now) {
        Map<String, Quantity> used = new HashMap<>();
        used.put("count/pods", ONE);
        if (PodStates.ended(pod) || isOverdue(pod, now)) {
            return used;
        }
        used.put("pods", ONE);
        Map<String, Quantity> overhead = requireNonNullElse(pod.getSpec().getOverhead(), Map.of());
        sum(pod, ResourceRequirements::getRequests, overhead).forEach((name, amount) -> {
            used.put("requests." + name, amount);
            if (STANDARD.contains(name) || name.startsWith("hugepages-")) {
                used.put(name, amount);
            }
        });
        Map<String, Quantity> limits = sum(pod, ResourceRequirements::getLimits, Map.of());
        limits.replaceAll((name, amount) -> overhead.containsKey(name) ? amount.add(overhead.get(name)) : amount);
        limits.forEach((name, amount) -> {
            if (STANDARD.contains(name)) {
                used.put("limits." + name, amount);
            }
        });
        return used;
    }

    static Map<String, Quantity> of(Service service) {
        Map<String, Quantity> used = new HashMap<>(Map.of("count/services", ONE, "services", ONE));
        String type = service.getSpec().getType();
        List<ServicePort> ports = service.getSpec().getPorts();
        long open = ports.size();
        if ("LoadBalancer".equals(type)) {
            used.put("services.loadbalancers", ONE);
            if (Boolean.FALSE.equals(service.getSpec().getAllocateLoadBalancerNodePorts())) {
                open = ports.stream().filter(port -> port.getNodePort() != null && port.getNodePort() > 0).count();
            }
        }
        if ("LoadBalancer".equals(type) || "NodePort".equals(type)) {
            used.put("services.nodeports", new Quantity(Long.toString(open)));
        }
        return used;
    }

    /** Returns a claim's usage, both overall and for its storage class. */
    static Map<String, Quantity> of(PersistentVolumeClaim claim) {
        Map<String, Quantity> used = new HashMap<>(
                Map.of("count/persistentvolumeclaims", ONE, "persistentvolumeclaims", ONE));
        String storageClass = requireNonNullElse(claim.getMetadata().getAnnotations(), Map.<String, String>of())
                .getOrDefault("volume.beta.kubernetes.io/storage-class",
                        requireNonNullElse(claim.getSpec().getStorageClassName(), ""));
        String ofClass = storageClass + ".storageclass.storage.k8s.io/";
        Quantity storage = claim.getSpec().getResources() == null
                ? null
                : amounts(claim.getSpec().getResources().getRequests()).get("storage");
        Quantity allocated = claim.getStatus() == null
                ? null
                : amounts(claim.getStatus().getAllocatedResources()).get("storage");
        if (storage != null && allocated != null && allocated.compareTo(storage) > 0) {
            storage = allocated;
        }
        if (storage != null) {
            used.put("requests.storage", storage);
        }
        if (!storageClass.isEmpty()) {
            used.put(ofClass + "persistentvolumeclaims", ONE);
            if (storage != null) {
                used.put(ofClass + "requests.storage", storage);
            }
        }
        return used;
    }

    /** Whether the pod's deletion grace period has passed without confirmation from its node, which may never come. */
    private static boolean isOverdue(Pod pod, Instant now) {
        String end = pod.getMetadata().getDeletionTimestamp();
        return end != null && pod.getMetadata().getDeletionGracePeriodSeconds() != null
                && now.isAfter(Instant.parse(end).plusSeconds(pod.getMetadata().getDeletionGracePeriodSeconds()));
    }

    /** Returns the larger of the containers' sum and the init containers' peak. Sidecars count from their start. */
    private static Map<String, Quantity> sum(Pod pod,
            Function<ResourceRequirements, @Nullable Map<String, Quantity>> side, Map<String, Quantity> overhead) {
        Map<String, Quantity> together = new HashMap<>();
        pod.getSpec().getContainers().forEach(container -> merge(together, held(pod, container, side), Quantity::add));
        Map<String, Quantity> running = new HashMap<>();
        Map<String, Quantity> beginning = new HashMap<>();
        for (Container init : requireNonNullElse(pod.getSpec().getInitContainers(), List.<Container>of())) {
            Map<String, Quantity> moment = new HashMap<>(running);
            merge(moment, held(pod, init, side), Quantity::add);
            merge(beginning, moment, Usage::larger);
            if ("Always".equals(init.getRestartPolicy())) {
                merge(together, held(pod, init, side), Quantity::add);
                running = moment;
            }
        }
        merge(together, beginning, Usage::larger);
        if (pod.getSpec().getResources() != null) {
            merge(together, amounts(side.apply(pod.getSpec().getResources())), Usage::larger);
        }
        merge(together, overhead, Quantity::add);
        return together;
    }

    private static Quantity larger(Quantity one, Quantity other) {
        return one.compareTo(other) < 0 ? other : one;
    }

    /** Returns the larger of what a container asks for and what it still holds during a resize. */
    private static Map<String, Quantity> held(Pod pod, Container container,
            Function<ResourceRequirements, @Nullable Map<String, Quantity>> side) {
        Map<String, Quantity> held = new HashMap<>();
        if (container.getResources() != null) {
            held.putAll(amounts(side.apply(container.getResources())));
        }
        List<ContainerStatus> statuses = new ArrayList<>();
        if (pod.getStatus() != null) {
            statuses.addAll(requireNonNullElse(pod.getStatus().getContainerStatuses(), List.of()));
            statuses.addAll(requireNonNullElse(pod.getStatus().getInitContainerStatuses(), List.of()));
        }
        for (ContainerStatus status : statuses) {
            if (status.getResources() != null && container.getName().equals(status.getName())) {
                ResourceRequirements allocated = new ResourceRequirements();
                allocated.setRequests(status.getAllocatedResources());
                merge(held, amounts(side.apply(allocated)), Usage::larger);
                merge(held, amounts(side.apply(status.getResources())), Usage::larger);
            }
        }
        return held;
    }

    private static Map<String, Quantity> amounts(@Nullable Map<String, Quantity> given) {
        return given == null ? Map.of() : given;
    }

    /** Adds the amounts of {@code more} to those of {@code all}. */
    static void merge(Map<String, Quantity> all, Map<String, Quantity> more, BinaryOperator<Quantity> operator) {
        more.forEach((name, amount) -> all.merge(name, amount, operator));
    }
}
