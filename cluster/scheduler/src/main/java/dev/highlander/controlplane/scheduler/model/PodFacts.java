package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSchedulingGate;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parsed fields of a Pod that affect scheduling. If they are equal, the scheduler ignores an update.
 *
 * @param owner the UID of the controlling ReplicaSet, ReplicationController or StatefulSet; otherwise empty
 * @param priority higher priorities are scheduled first
 * @param preempts whether the pod may preempt lower-priority pods
 * @param gates the names of its scheduling gates
 * @param nodeName its node; empty if unbound
 * @param nominatedNode {@code status.nominatedNodeName}; empty if unset
 * @param started {@code status.startTime}, which sorts chronologically; empty if unset
 * @param terminating whether it is being deleted
 * @param finished whether it has succeeded or failed, and so uses no resources
 * @param demands its scheduling constraints
 */
public record PodFacts(NamespacedName name, String uid, Map<String, String> labels, String owner, String schedulerName,
        int priority, boolean preempts, List<String> gates, String nodeName, String nominatedNode, String started,
        boolean terminating, boolean finished, PodDemands demands) {
    /** The owner kinds whose pods are replicas of each other, and so are spread by default. */
    private static final Set<String> REPLICATING = Set.of("ReplicaSet", "ReplicationController", "StatefulSet");

    public static PodFacts of(Pod pod) {
        PodSpec spec = pod.getSpec();
        PodStatus status = requireNonNullElse(pod.getStatus(), new PodStatus());
        ObjectMeta metadata = pod.getMetadata();
        NamespacedName name = NamespacedName.of(pod);
        Map<String, String> labels = Map.copyOf(requireNonNullElse(metadata.getLabels(), Map.<String, String>of()));
        String phase = requireNonNullElse(status.getPhase(), "");
        return new PodFacts(name, requireNonNullElse(metadata.getUid(), ""), labels, owner(metadata),
                requireNonNullElse(spec.getSchedulerName(), "default-scheduler"),
                requireNonNullElse(spec.getPriority(), 0), !"Never".equals(spec.getPreemptionPolicy()),
                requireNonNullElse(spec.getSchedulingGates(), List.<PodSchedulingGate>of()).stream()
                        .map(PodSchedulingGate::getName).toList(),
                requireNonNullElse(spec.getNodeName(), ""), requireNonNullElse(status.getNominatedNodeName(), ""),
                requireNonNullElse(status.getStartTime(), ""), metadata.getDeletionTimestamp() != null,
                phase.equals("Succeeded") || phase.equals("Failed"),
                PodDemands.of(spec, name.name(), name.namespace(), labels));
    }

    /** Whether the pod uses a node's resources: it has a node and has not finished. */
    public boolean placed() {
        return !nodeName.isEmpty() && !finished;
    }

    /** Returns a copy that is bound to the node. */
    public PodFacts on(String node) {
        return new PodFacts(name, uid, labels, owner, schedulerName, priority, preempts, gates, node, nominatedNode,
                started, terminating, finished, demands);
    }

    /** Returns a copy that is terminating. */
    public PodFacts ending() {
        return new PodFacts(name, uid, labels, owner, schedulerName, priority, preempts, gates, nodeName, nominatedNode,
                started, true, finished, demands);
    }

    /** Whether the pods are equal apart from their nominated node. */
    public boolean wantsTheSameAs(PodFacts other) {
        return equals(other) || (!nominatedNode.equals(other.nominatedNode)
                && new PodFacts(name, uid, labels, owner, schedulerName, priority, preempts, gates, nodeName,
                        other.nominatedNode, started, terminating, finished, demands).equals(other));
    }

    private static String owner(ObjectMeta metadata) {
        for (OwnerReference owner : requireNonNullElse(metadata.getOwnerReferences(), List.<OwnerReference>of())) {
            if (Boolean.TRUE.equals(owner.getController()) && REPLICATING.contains(owner.getKind())) {
                return owner.getUid();
            }
        }
        return "";
    }
}
