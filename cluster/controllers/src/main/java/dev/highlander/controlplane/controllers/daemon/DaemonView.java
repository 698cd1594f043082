package dev.highlander.controlplane.controllers.daemon;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.RollingUpdateDaemonSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a DaemonSet, the nodes and its pods for one reconciliation.
 *
 * @param hash the hash of the latest revision
 * @param verdicts each node's eligibility, by name
 * @param pods the pods by target node, oldest first; terminated pods that are being deleted are omitted
 * @param now the wall clock time
 */
record DaemonView(DaemonSet set, String hash, SortedMap<String, NodeEligibility.Verdict> verdicts,
        Map<String, List<Pod>> pods,
        Instant now) {
    /** Bound pods sort first, so that an unscheduled duplicate is the one deleted. */
    private static final Comparator<Pod> OLDEST = Comparator
            .comparing((Pod pod) -> requireNonNullElse(pod.getSpec().getNodeName(), "").isEmpty())
            .thenComparing(pod -> requireNonNullElse(pod.getMetadata().getCreationTimestamp(), ""))
            .thenComparing(pod -> pod.getMetadata().getName());

    static DaemonView of(DaemonSet set, String hash, Collection<Node> nodes, Collection<Pod> pods, Instant now) {
        NodeEligibility fit = NodeEligibility.of(set);
        SortedMap<String, NodeEligibility.Verdict> verdicts = new TreeMap<>();
        nodes.forEach(node -> verdicts.put(node.getMetadata().getName(), fit.judge(node)));
        Map<String, List<Pod>> byNode = new HashMap<>();
        for (Pod pod : pods) {
            if (!PodStates.ended(pod) || pod.getMetadata().getDeletionTimestamp() == null) {
                byNode.computeIfAbsent(DaemonPods.node(pod), _ -> new ArrayList<>()).add(pod);
            }
        }
        byNode.values().forEach(list -> list.sort(OLDEST));
        return new DaemonView(set, hash, verdicts, byNode, now);
    }

    /** A node's pods. */
    List<Pod> on(String node) {
        return pods.getOrDefault(node, List.of());
    }

    /** The number of nodes that should run a pod. */
    int desired() {
        return (int) verdicts.values().stream().filter(verdict -> verdict == NodeEligibility.Verdict.RUN).count();
    }

    /** Whether the update strategy is RollingUpdate. */
    boolean rolling() {
        var strategy = set.getSpec().getUpdateStrategy();
        return strategy == null || !"OnDelete".equals(strategy.getType());
    }

    /** How many nodes may have a new pod beside the old one during an update. */
    int maxSurge() {
        RollingUpdateDaemonSet rules = rules();
        return rolling() ? part(rules == null ? null : rules.getMaxSurge(), 0) : 0;
    }

    /** Resolves maxUnavailable. It is 1 if both it and maxSurge are 0, so that an update can progress. */
    int maxUnavailable() {
        RollingUpdateDaemonSet rules = rules();
        int given = part(rules == null ? null : rules.getMaxUnavailable(), 1);
        return given == 0 && maxSurge() == 0 ? 1 : given;
    }

    /** How long a pod has to be ready to count as available. */
    Duration minReady() {
        return Duration.ofSeconds(Counts.of(set.getSpec().getMinReadySeconds()));
    }

    boolean isAvailable(Pod pod) {
        return PodStates.available(pod, minReady(), now);
    }

    boolean isCurrent(Pod pod) {
        return DaemonPods.isCurrent(set, hash, pod);
    }

    /** A number, or a percentage of the nodes, rounded up. */
    private int part(@Nullable IntOrString given, int usual) {
        Object value = given == null ? Integer.valueOf(usual) : given.getValue();
        if (value instanceof Integer number) {
            return number;
        }
        String percent = String.valueOf(value);
        return Math.ceilDiv(Integer.parseInt(percent.substring(0, percent.length() - 1)) * desired(), 100);
    }

    private @Nullable RollingUpdateDaemonSet rules() {
        var strategy = set.getSpec().getUpdateStrategy();
        return strategy == null ? null : strategy.getRollingUpdate();
    }
}
