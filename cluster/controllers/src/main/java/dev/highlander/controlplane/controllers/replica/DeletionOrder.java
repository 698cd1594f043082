package dev.highlander.controlplane.controllers.replica;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Ranks pods for a scale-down in Kubernetes' order: the least useful first, then those on nodes with the most replicas,
 * then the newest.
 *
 * <p>Ages are compared on a logarithmic scale, with the UID as a pseudo-random tie-breaker. This avoids always removing
 * a rollout's pods from the nodes that started them last.
 */
final class DeletionOrder {
    /** The annotation with a pod's deletion cost: an integer that defaults to 0. */
    static final String COST = "controller.kubernetes.io/pod-deletion-cost";

    private static final List<String> PHASES = List.of("Pending", "Unknown", "Running");

    private static final Comparator<SortKeys> FIRST_TO_GO = Comparator.comparing(SortKeys::assigned)
            .thenComparingInt(SortKeys::phase)
            .thenComparing(SortKeys::ready)
            .thenComparingInt(SortKeys::cost)
            .thenComparing(Comparator.comparingInt(SortKeys::neighbours).reversed())
            .thenComparingInt(SortKeys::readyFor)
            .thenComparing(Comparator.comparingInt(SortKeys::restarts).reversed())
            .thenComparing(Comparator.comparingInt(SortKeys::sidecarRestarts).reversed())
            .thenComparingInt(SortKeys::age)
            .thenComparing(SortKeys::uid);

    private DeletionOrder() {}

    /**
     * A pod's precomputed sort keys.
     *
     * @param neighbours the number of related pods on its node
     * @param readyFor the log₂ of the time that it has been ready
     * @param age the log₂ of its age
     */
    private record SortKeys(Pod pod, boolean assigned, int phase, boolean ready, int cost, int neighbours, int readyFor,
            int restarts, int sidecarRestarts, int age, String uid) {}

    /**
     * Selects the pods to delete.
     *
     * @param pods one owner's active pods
     * @param related the active pods of all ReplicaSets of the same Deployment, including {@code pods}
     * @param count how many to delete
     */
    static List<Pod> first(List<Pod> pods, Collection<Pod> related, int count, Instant now) {
        if (count >= pods.size()) {
            return pods;
        }
        Map<String, Integer> onNode = new HashMap<>();
        related.forEach(pod -> onNode.merge(node(pod), 1, Integer::sum));
        return pods.stream().map(pod -> sortKeys(pod, onNode.getOrDefault(node(pod), 0), now)).sorted(FIRST_TO_GO)
                .limit(count).map(SortKeys::pod).toList();
    }

    private static SortKeys sortKeys(Pod pod, int neighbours, Instant now) {
        PodCondition ready = PodStates.condition(pod, "Ready");
        boolean isReady = PodStates.ready(pod);
        Set<String> sidecars = new HashSet<>();
        for (Container container : requireNonNullElse(pod.getSpec().getInitContainers(), List.<Container>of())) {
            if ("Always".equals(container.getRestartPolicy())) {
                sidecars.add(container.getName());
            }
        }
        var status = pod.getStatus();
        return new SortKeys(pod, !node(pod).isEmpty(), phase(pod), isReady, cost(pod), neighbours,
                isReady && ready != null ? magnitude(ready.getLastTransitionTime(), now) : 0,
                restarts(status == null ? null : status.getContainerStatuses(), null),
                restarts(status == null ? null : status.getInitContainerStatuses(), sidecars),
                magnitude(pod.getMetadata().getCreationTimestamp(), now), pod.getMetadata().getUid());
    }

    private static String node(Pod pod) {
        return requireNonNullElse(pod.getSpec().getNodeName(), "");
    }

    private static int phase(Pod pod) {
        String phase = pod.getStatus() == null ? null : pod.getStatus().getPhase();
        return Math.max(0, PHASES.indexOf(requireNonNullElse(phase, "Pending")));
    }

    private static int cost(Pod pod) {
        String cost = requireNonNullElse(pod.getMetadata().getAnnotations(), Map.<String, String>of()).get(COST);
        try {
            return cost == null ? 0 : Integer.parseInt(cost);
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    /** Returns the highest restart count among the containers, optionally restricted by name. */
    private static int restarts(@Nullable List<ContainerStatus> statuses, @Nullable Set<String> names) {
        int most = 0;
        for (ContainerStatus status : requireNonNullElse(statuses, List.<ContainerStatus>of())) {
            if (names == null || names.contains(status.getName())) {
                most = Math.max(most, Counts.of(status.getRestartCount()));
            }
        }
        return most;
    }

    /** Returns ⌊log₂⌋ of the age in nanoseconds, or -1 if the age is unknown or not positive. */
    private static int magnitude(@Nullable String since, Instant now) {
        if (since == null) {
            return -1;
        }
        Duration age = Duration.between(Instant.parse(since), now);
        return age.isPositive() ? 63 - Long.numberOfLeadingZeros(age.toNanos()) : -1;
    }
}
