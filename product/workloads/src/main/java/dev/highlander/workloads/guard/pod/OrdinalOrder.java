package dev.highlander.workloads.guard.pod;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Tells which pods a StatefulSet would create. Under {@code OrderedReady}, the default, it creates none while a lower ordinal is missing or not ready. Pure.
 *
 * @param guarded its guarded pods; the others show only in the counts of its status
 */
public record OrdinalOrder(StatefulSet set, List<Pod> guarded) {
    public static final String REMEDY = "`podManagementPolicy: Parallel` lets each ordinal fail over by itself";

    /** For a set that is not known: it is taken to have the default policy, and no pod below these. */
    public static OrdinalOrder assumed(List<Pod> guarded) {
        return new OrdinalOrder(new StatefulSetBuilder().withNewMetadata()
                .withName(guarded.getFirst().getMetadata().getName().replaceFirst("-[0-9]+$", "")).endMetadata()
                .withNewSpec()
                .withNewOrdinals(guarded.stream().mapToInt(OrdinalOrder::ordinalOf).min().orElseThrow()).endSpec()
                .build(), guarded);
    }

    /** The name of a lower ordinal that keeps a pod from being replaced. A ready one does so if it is {@code lost}. */
    public Optional<String> blocker(Pod pod, Predicate<Pod> lost) {
        return blocker(ordinalOf(pod), lost);
    }

    /** Whether a pod is missing that the set should be creating. */
    public boolean lacksPod() {
        int replicas = requireNonNullElse(set.getSpec().getReplicas(), 1);
        int unguarded = Math.max(0, count(StatefulSetStatus::getReplicas) - guarded.size());
        Set<Integer> present = guarded.stream().map(OrdinalOrder::ordinalOf).collect(Collectors.toSet());
        return IntStream.range(start(), start() + replicas).filter(ordinal -> !present.contains(ordinal))
                .skip(unguarded).limit(1)
                .anyMatch(ordinal -> blocker(ordinal, _ -> false).isEmpty());
    }

    private Optional<String> blocker(int ordinal, Predicate<Pod> lost) {
        if ("Parallel".equals(set.getSpec().getPodManagementPolicy())) {
            return Optional.empty();
        }
        Map<Integer, Pod> byOrdinal = new HashMap<>();
        guarded.forEach(pod -> byOrdinal.put(ordinalOf(pod), pod));
        long readyUnguarded = readyUnguarded();
        for (int lower = start(); lower < ordinal; lower++) {
            Pod pod = byOrdinal.get(lower);
            if (pod == null
                    ? --readyUnguarded < 0
                    : pod.isMarkedForDeletion() || !new PodFacts(pod).ready() || lost.test(pod)) {
                return Optional.of(set.getMetadata().getName() + "-" + lower);
            }
        }
        return Optional.empty();
    }

    /** The status still counts a pod that was just removed. So it is trusted only during a rollout, when a lower ordinal can be unguarded. */
    private long readyUnguarded() {
        return count(StatefulSetStatus::getUpdatedReplicas) >= count(StatefulSetStatus::getReplicas)
                ? 0
                : count(StatefulSetStatus::getReadyReplicas)
                        - guarded.stream().filter(pod -> new PodFacts(pod).ready()).count();
    }

    private int count(Function<StatefulSetStatus, Integer> field) {
        return Optional.ofNullable(set.getStatus()).map(field).orElse(0);
    }

    private int start() {
        return set.getSpec().getOrdinals() == null ? 0 : requireNonNullElse(set.getSpec().getOrdinals().getStart(), 0);
    }

    private static int ordinalOf(Pod pod) {
        return OrdinalLeases.usedBy(List.of(pod)) - 1;
    }
}
