package dev.highlander.workloads.guard.lease;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.OrdinalLeases;
import dev.highlander.workloads.guard.pod.OrdinalOrder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A workload whose pods may be guarded.
 *
 * @param pods its guarded pods, also those that have ended
 * @param injected empty for a workload that is declared by a custom resource or the config file
 * @param pause what an operator has stored for the workload or its tenant
 * @param pinned whether its template names a node, which a scheduled pod does not show; may have to render the template
 * @param set its StatefulSet, if that is known
 */
public record GuardTarget(WorkloadKey key, List<Pod> pods, Optional<Injected> injected, Optional<Pause> pause,
        BooleanSupplier pinned, Optional<StatefulSet> set) {
    /**
     * What only an injected workload has.
     *
     * @param object empty if it is gone, or no longer labelled
     * @param guarded whether that object's template is guarded
     */
    public record Injected(Optional<HasMetadata> object, boolean guarded, String tenant) {}

    /** Leaves out pods without a guard. */
    public GuardTarget {
        pods = pods.stream().filter(pod -> GuardedPod.isGuarded(pod.getSpec())).toList();
    }

    /** With the StatefulSet that an injected workload may have. */
    public GuardTarget(WorkloadKey key, List<Pod> pods, Optional<Injected> injected, Optional<Pause> pause,
            BooleanSupplier pinned) {
        this(key, pods, injected, pause, pinned,
                injected.flatMap(Injected::object).filter(StatefulSet.class::isInstance).map(StatefulSet.class::cast));
    }

    /** See {@link OrdinalOrder#blocker}. Empty for a pod that has no lease of its own. */
    public Optional<String> blockingOrdinal(Pod pod, Predicate<Pod> lost) {
        return OrdinalLeases.areUsedBy(pod.getSpec())
                ? set.map(known -> new OrdinalOrder(known, pods)).orElseGet(() -> OrdinalOrder.assumed(pods))
                        .blocker(pod, lost)
                : Optional.empty();
    }

    /** Whether the template of an object names a node. */
    public static boolean namesNode(HasMetadata object) {
        return PodTemplates.of(object).map(template -> template.getSpec().getNodeName()).filter(node -> !node.isEmpty())
                .isPresent();
    }

    /** The pods that have not ended, by the name of their Lease. A persistent set has one Lease for each pod. */
    public SortedMap<String, List<Pod>> podsByLease() {
        SortedMap<String, List<Pod>> byLease = new TreeMap<>();
        pods.stream().filter(pod -> !new PodFacts(pod).ended()).forEach(pod -> GuardedPod.lease(pod)
                .ifPresent(lease -> byLease.computeIfAbsent(lease, _ -> new ArrayList<>()).add(pod)));
        return byLease;
    }

    /** Whether this was an injected workload, of which neither a guarded template nor a guarded pod is left. */
    public boolean hasVanished() {
        return injected.filter(it -> !it.guarded).isPresent() && podsByLease().isEmpty();
    }

    /** A Lease's name as the watch and the witnesses know it. */
    public String qualified(String lease) {
        return key.namespace() + "/" + lease;
    }
}
