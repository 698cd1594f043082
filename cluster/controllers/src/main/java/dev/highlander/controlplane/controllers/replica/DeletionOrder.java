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
 * Which pods go first when there are too many, in Kubernetes' order: those that are of least use, and among equals those whose node has most
 * of their like, then the younger.
 *
 * <p>Times count by their magnitude only (the logarithm of the age): among pods of about the same age chance decides, here the uid, so that
 * pods of one roll-out do not all go from the nodes that started them last.
 */
final class DeletionOrder {
    /** The annotation by which users say what a pod is worth: a whole number, 0 unless told. */
    static final String COST = "controller.kubernetes.io/pod-deletion-cost";

    private static final List<String> PHASES = List.of("Pending", "Unknown", "Running");

    private static final Comparator<Standing> FIRST_TO_GO = Comparator.comparing(Standing::assigned)
            .thenComparingInt(Standing::phase)
            .thenComparing(Standing::ready)
            .thenComparingInt(Standing::cost)
            .thenComparing(Comparator.comparingInt(Standing::neighbours).reversed())
            .thenComparingInt(Standing::readyFor)
            .thenComparing(Comparator.comparingInt(Standing::restarts).reversed())
            .thenComparing(Comparator.comparingInt(Standing::sidecarRestarts).reversed())
            .thenComparingInt(Standing::age)
            .thenComparing(Standing::uid);

    private DeletionOrder() {}

    /**
     * What the order looks at, read once a pod.
     *
     * @param neighbours how many related pods its node has
     * @param readyFor the magnitude of the time that it has been ready
     * @param age the magnitude of its age
     */
    private record Standing(Pod pod, boolean assigned, int phase, boolean ready, int cost, int neighbours, int readyFor,
            int restarts, int sidecarRestarts, int age, String uid) {}

    /**
     * The pods to delete.
     *
     * @param pods active ones of one owner
     * @param related active pods that do the same work, these among them: those of all replica sets of a deployment
     * @param count how many shall go, at most as many as there are
     */
    static List<Pod> first(List<Pod> pods, Collection<Pod> related, int count, Instant now) {
        if (count >= pods.size()) {
            return pods;
        }
        Map<String, Integer> onNode = new HashMap<>();
        related.forEach(pod -> onNode.merge(node(pod), 1, Integer::sum));
        return pods.stream().map(pod -> standing(pod, onNode.getOrDefault(node(pod), 0), now)).sorted(FIRST_TO_GO)
                .limit(count).map(Standing::pod).toList();
    }

    private static Standing standing(Pod pod, int neighbours, Instant now) {
        PodCondition ready = PodStates.condition(pod, "Ready");
        boolean isReady = PodStates.ready(pod);
        Set<String> sidecars = new HashSet<>();
        for (Container container : requireNonNullElse(pod.getSpec().getInitContainers(), List.<Container>of())) {
            if ("Always".equals(container.getRestartPolicy())) {
                sidecars.add(container.getName());
            }
        }
        var status = pod.getStatus();
        return new Standing(pod, !node(pod).isEmpty(), phase(pod), isReady, cost(pod), neighbours,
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

    /** The most restarts of one container, among those named if names are given. */
    private static int restarts(@Nullable List<ContainerStatus> statuses, @Nullable Set<String> names) {
        int most = 0;
        for (ContainerStatus status : requireNonNullElse(statuses, List.<ContainerStatus>of())) {
            if (names == null || names.contains(status.getName())) {
                most = Math.max(most, Counts.of(status.getRestartCount()));
            }
        }
        return most;
    }

    /** The binary logarithm of the nanoseconds since then, whole; -1 when there are none, or when it is not known. */
    private static int magnitude(@Nullable String since, Instant now) {
        if (since == null) {
            return -1;
        }
        Duration age = Duration.between(Instant.parse(since), now);
        return age.isPositive() ? 63 - Long.numberOfLeadingZeros(age.toNanos()) : -1;
    }
}
