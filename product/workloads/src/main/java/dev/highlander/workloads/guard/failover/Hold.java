package dev.highlander.workloads.guard.failover;

import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.HelperPods;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.PodStorage;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A marker pod on a lost node that keeps a workload's new pods off every node, by a required anti-affinity on a label that all nodes share. It stands in
 * for the scheduling gate, which the pods of injected and labelled workloads do not have. {@link Holds} places and removes it.
 *
 * <p>A finalizer protects the marker, because the scheduler also obeys a pod that terminates. A disruption budget would not: the API server evicts a pending
 * pod regardless, and a pod on a lost node stays pending.
 *
 * @param disks those that the leader moves
 */
public record Hold(Pod marker, List<ClassifiedVolume> disks) {
    /** All Linux nodes have the same value. */
    static final String TOPOLOGY = "kubernetes.io/os";
    static final String FINALIZER = "highlander.plexobject.io/hold";
    private static final String LABEL_VALUE = "hold";
    /** The annotation with the disks' names in a Node's status, one on each line. */
    private static final String DISKS = "highlander.plexobject.io/disks";
    private static final String CRITICAL = "system-cluster-critical";
    private static final String JOB_LABEL = "job-name";
    /** The length of a name without the suffix of a {@link #replacementOf replacement}. */
    private static final int NAME_LENGTH = "highlander-hold-".length() + 36;

    /**
     * The hold for the successors of a pod. It is empty if they have a gate, if no disk moves, or if the workload will have no guarded pod again.
     *
     * @param pod the lost pod, or a successor
     */
    static Optional<Hold> of(GuardTarget target, Pod pod, PodStorage storage, String node) {
        List<ClassifiedVolume> disks = storage.volumes().stream().filter(ClassifiedVolume::isMovable).toList();
        if (disks.isEmpty() || target.injected().filter(GuardTarget.Injected::guarded).isEmpty()) {
            return Optional.empty();
        }
        String names = disks.stream().map(disk -> disk.volume().csi().orElseThrow().uniqueName()).sorted()
                .collect(Collectors.joining("\n"));
        PodSpec spec = markerSpec(target, pod, disks, node);
        Pod marker = new PodBuilder()
                .withNewMetadataLike(NodeMarkers.metadata(pod, InjectedMarks.LOST_NODE, LABEL_VALUE))
                .withName(markerName(target, spec, names))
                .addToLabels(Marks.TENANT, NodeMarkers.tenantOf(target, pod)).addToAnnotations(DISKS, names)
                .addToAnnotations(InjectedMarks.LEASE, GuardedPod.lease(pod).orElseThrow()).endMetadata()
                .withSpec(spec).build();
        return Optional.of(new Hold(protect(marker), disks));
    }

    /** An idle pod that is bound to the lost node, and whose anti-affinity covers the whole cluster. */
    private static PodSpec markerSpec(GuardTarget target, Pod pod, List<ClassifiedVolume> disks, String node) {
        PodSpec spec = NodeMarkers.spec(target, pod, HelperPods.IDLE).withNodeName(node).withRestartPolicy("Always")
                // With a grace period, the deleted marker would wait for its lost node, and the scheduler would obey it for ever.
                .withTerminationGracePeriodSeconds(0L).build();
        if (!disks.stream().allMatch(ClassifiedVolume::refusesSecondAttachment)) {
            // The node may return full or under pressure. Its kubelet then rejects all but critical pods, which would end the hold
            // while the disk is still mounted.
            spec.setPriorityClassName(CRITICAL);
        }
        PodAffinityTerm term = antiAffinity(spec);
        term.setTopologyKey(TOPOLOGY);
        if (NodeMarkers.belongsToJob(pod)) {
            // A CronJob's template may have no label of its own. The selector would then match every pod of the namespace, so it is
            // narrowed to the pods of Jobs.
            term.getLabelSelector()
                    .setMatchExpressions(List.of(new LabelSelectorRequirement(JOB_LABEL, "Exists", List.of())));
        }
        return spec;
    }

    /** The same workload, selector, node and disks give the same name, so that a hold is placed only once. */
    private static String markerName(GuardTarget target, PodSpec spec, String diskNames) {
        String selector = antiAffinity(spec).getLabelSelector().getMatchLabels().toString();
        String identity = String.join("\n", target.key().toString(), selector, spec.getNodeName(), diskNames);
        return "highlander-hold-" + UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8));
    }

    private static PodAffinityTerm antiAffinity(PodSpec spec) {
        return spec.getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution().getFirst();
    }

    /** The marker that takes the place of one which is not {@link #isProtected protected}. A repeated call gives the same name. */
    static Pod replacementOf(Pod marker) {
        ObjectMeta old = marker.getMetadata();
        String name = old.getName().substring(0, Math.min(old.getName().length(), NAME_LENGTH));
        return protect(new PodBuilder().withNewMetadata().withNamespace(old.getNamespace())
                .withName(name + "-" + old.getUid().substring(0, 8)).withLabels(old.getLabels())
                .withAnnotations(old.getAnnotations()).endMetadata().withSpec(marker.getSpec()).build());
    }

    /** False once somebody has deleted the marker, because a kubelet that returns would end it at once. Also false for a marker of version 0.10.0. */
    static boolean isProtected(Pod marker) {
        return marker.hasFinalizer(FINALIZER) && !marker.isMarkedForDeletion();
    }

    /** Karpenter does not drain a pod that tolerates its taint, nor Cluster API one with this label. So neither waits for the marker to delete a Node. */
    private static Pod protect(Pod marker) {
        return new PodBuilder(marker).editMetadata().withFinalizers(FINALIZER)
                .addToLabels("cluster.x-k8s.io/drain", "skip").endMetadata().editSpec()
                .withTolerations(new TolerationBuilder().withOperator("Exists").build()).endSpec().build();
    }

    static boolean isMarker(Pod pod) {
        return LABEL_VALUE.equals(pod.getMetadata().getLabels().get(InjectedMarks.LOST_NODE));
    }

    /** Whether a pod is a marker that has ended, which the scheduler ignores. */
    static boolean hasLapsed(Pod pod) {
        return isMarker(pod) && new PodFacts(pod).ended();
    }

    static List<CsiVolume> disksOf(Pod marker) {
        return marker.getMetadata().getAnnotations().getOrDefault(DISKS, "").lines()
                .flatMap(name -> CsiVolume.parse(name).stream()).toList();
    }

    /** Whether a pod's name is that of this marker, or of a replacement. */
    boolean hasName(String podName) {
        return podName.startsWith(marker.getMetadata().getName());
    }

    String node() {
        return marker.getSpec().getNodeName();
    }

    /** The first disk that must not move without the hold, because its driver may attach it to a second node. */
    Optional<ClassifiedVolume> requiredBy() {
        return disks.stream().filter(disk -> !disk.refusesSecondAttachment()).findFirst();
    }
}
