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
 * Everything about a pod that bears on where it may run, parsed once. Equal facts mean that nothing changed for the scheduler.
 *
 * @param name its name
 * @param uid its identity; a pod of the same name made later has another
 * @param labels its labels
 * @param owner the uid of the replica set, replication controller or stateful set that controls it; empty when none does
 * @param schedulerName who is asked to place it
 * @param priority higher goes first, and may push lower ones off a node
 * @param preempts whether it may do that
 * @param gates what still holds it back from being placed
 * @param nodeName the node it stands on, empty when it has none
 * @param nominatedNode the node on which room is being made for it, as its status says; empty when none is
 * @param started when its node took it on, in a form that sorts by time; empty when that has not happened
 * @param terminating whether it is being deleted
 * @param finished whether its containers have ended for good, so that it occupies nothing
 * @param demands what it wants of its node
 */
public record PodFacts(NamespacedName name, String uid, Map<String, String> labels, String owner, String schedulerName,
        int priority, boolean preempts, List<String> gates, String nodeName, String nominatedNode, String started,
        boolean terminating, boolean finished, PodDemands demands) {
    /** Whose pods are spread without being told to: those that are meant to stand in for each other. */
    private static final Set<String> REPLICATING = Set.of("ReplicaSet", "ReplicationController", "StatefulSet");

    /** Reads a pod as the API server holds it. */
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

    /** Whether it holds room on a node: it has one, and has not ended. */
    public boolean placed() {
        return !nodeName.isEmpty() && !finished;
    }

    /** The same pod on a node. */
    public PodFacts on(String node) {
        return new PodFacts(name, uid, labels, owner, schedulerName, priority, preempts, gates, node, nominatedNode,
                started, terminating, finished, demands);
    }

    /** The same pod, being deleted. */
    public PodFacts ending() {
        return new PodFacts(name, uid, labels, owner, schedulerName, priority, preempts, gates, nodeName, nominatedNode,
                started, true, finished, demands);
    }

    /** Whether both are the same but for what schedulers have said of them. */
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
