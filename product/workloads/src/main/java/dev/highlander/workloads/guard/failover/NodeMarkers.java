package dev.highlander.workloads.guard.failover;

import dev.highlander.host.HostProgram;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.Timings;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.HelperPods;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.PodVolume;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Pods that the leader binds to a node to keep a workload off it. Their required anti-affinity binds the scheduler, whatever the new pod prefers.
 *
 * <ul>
 * <li>The scheduler takes a lost node for healthy for most of a minute, and prefers it once it is empty. So the node is marked before the lost pod is
 * removed. If the node is alive, that marker exits at once, so {@link Holds} places another one at the end of a hold.
 * <li>A node from which a volume was taken still has the dead mount, and its kubelet would give that to a new pod without staging the volume again. That
 * marker stays until the kubelet is back and has unmounted.
 * </ul>
 */
public final class NodeMarkers {
    /** The label of the marker of a stale mount; its value is the tenant. */
    public static final String STALE_MOUNT = "highlander.plexobject.io/stale-mount";
    private static final String VOLUME = "highlander.plexobject.io/volume";

    private NodeMarkers() {}

    public static String name(CsiVolume volume, String node) {
        return "highlander-stale-mount-" + volume.attachmentName(node).substring(4, 20);
    }

    /** The marker for the node of a pod that is about to be removed. */
    static Pod lostNode(GuardTarget target, Pod lost) {
        return lostNode(lost, lost, tenantOf(target, lost), selector(target, lost));
    }

    /** The same marker for the node of a {@link Hold} that is about to be removed. */
    static Pod lostNode(Pod hold, Pod successor) {
        return lostNode(hold, successor, new MarkedObject(hold).label(Marks.TENANT), selectorOf(hold));
    }

    private static Pod lostNode(Pod removed, Pod guarded, String tenant, Map<String, String> selector) {
        return new PodBuilder().withNewMetadataLike(metadata(guarded, InjectedMarks.LOST_NODE, "true"))
                .withName("highlander-lost-node-" + removed.getMetadata().getUid())
                .addToLabels(Marks.TENANT, tenant).endMetadata()
                .withSpec(spec(selector, guarded, "exit 0").withNodeName(removed.getSpec().getNodeName())
                        .withRestartPolicy("Never").build())
                .build();
    }

    /** The marker for the node that a pod waits for. It belongs to the claim, which outlives the pod. */
    static Pod staleMount(GuardTarget target, Pod waiting, Volumes.Attachment attachment) {
        PodVolume volume = attachment.volume().volume();
        String node = attachment.node().name();
        PodBuilder marker = new PodBuilder()
                .withNewMetadataLike(metadata(waiting, STALE_MOUNT, tenantOf(target, waiting)))
                .withName(name(attachment.entry(), node)).addToAnnotations(VOLUME, attachment.entry().uniqueName())
                .endMetadata().withSpec(spec(target, waiting, HelperPods.IDLE).withNodeName(node)
                        .withRestartPolicy("Always").build());
        volume.bound().map(found -> found.getSpec().getClaimRef()).map(ObjectReference::getUid)
                .ifPresent(uid -> marker.editMetadata().addNewOwnerReference().withApiVersion("v1")
                        .withKind("PersistentVolumeClaim").withName(volume.claim().orElseThrow()).withUid(uid)
                        .withController(true)
                        .endOwnerReference().endMetadata());
        return marker.build();
    }

    /** When the kubelet first saw a marker; empty while the node is away. */
    public static Optional<Instant> seenAt(Pod marker) {
        return Optional.ofNullable(marker.getStatus()).map(PodStatus::getStartTime).flatMap(Timestamps::parse);
    }

    /** Whether the kubelet has been back long enough to report its mounts, and the volume is not among them. */
    public static boolean isSpent(Pod marker, Optional<Heartbeat> heartbeat, NodeView node, Instant now) {
        Instant heard = heartbeat.map(Heartbeat::renewed).orElse(now);
        return node.isReady()
                && seenAt(marker).filter(seen -> !heard.isBefore(seen.plus(Timings.MOUNTS_REPORTED))).isPresent()
                && CsiVolume.parse(new MarkedObject(marker).annotation(VOLUME)).filter(node.volumesInUse()::contains)
                        .isEmpty();
    }

    /** The labels of the pods that a marker keeps away. */
    public static Map<String, String> selectorOf(Pod marker) {
        return termOf(marker).getLabelSelector().getMatchLabels();
    }

    static PodAffinityTerm termOf(Pod marker) {
        return marker.getSpec().getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution()
                .getFirst();
    }

    /**
     * Whether such a pod is to be replaced once the marker is gone. The scheduler of Kubernetes 1.34 overlooks that deletion, and tries again only after five
     * minutes (kubernetes#134393). A Job would count the replacement as a failure.
     */
    public static boolean wasKeptWaiting(Pod pod) {
        return GuardedPod.hasAgent(pod.getSpec()) && NodeFit.isUnschedulable(pod) && !belongsToJob(pod);
    }

    static boolean belongsToJob(Pod pod) {
        return pod.getMetadata().getOwnerReferences().stream().anyMatch(owner -> "Job".equals(owner.getKind()));
    }

    /** For a pod in the namespace of a guarded one, which must not keep an autoscaler from removing its node. */
    static ObjectMeta metadata(Pod guarded, String label, String value) {
        return new ObjectMetaBuilder(HelperPods.metadata(label, value))
                .withNamespace(guarded.getMetadata().getNamespace())
                .addToAnnotations("cluster-autoscaler.kubernetes.io/safe-to-evict", "true").build();
    }

    static PodSpecBuilder spec(GuardTarget target, Pod guarded, String script) {
        return spec(selector(target, guarded), guarded, script);
    }

    /** Neither a taint nor a preemption may remove a marker. */
    private static PodSpecBuilder spec(Map<String, String> selector, Pod guarded, String script) {
        // For any pod without that selector, a server with only host programs would take the ports 443 and 53.
        Map<String, String> nodes = HostProgram.isIn(guarded.getSpec())
                ? Map.of(HostProgram.NODE_LABEL, "true")
                : Map.of();
        return HelperPods.script(guarded.getSpec(), "marker", script).withNodeSelector(nodes)
                .withTerminationGracePeriodSeconds(1L)
                .withTolerations(Stream.concat(Stream.of("unreachable", "not-ready")
                        .map(taint -> new Toleration("NoExecute", "node.kubernetes.io/" + taint, "Exists", null, null)),
                        guarded.getSpec().getTolerations().stream().filter(own -> own.getTolerationSeconds() == null))
                        .toList())
                .withPriorityClassName(guarded.getSpec().getPriorityClassName())
                .withNewAffinity().withNewPodAntiAffinity().addNewRequiredDuringSchedulingIgnoredDuringExecution()
                .withTopologyKey("kubernetes.io/hostname").withNewLabelSelector()
                .withMatchLabels(selector).endLabelSelector()
                .endRequiredDuringSchedulingIgnoredDuringExecution().endPodAntiAffinity().endAffinity();
    }

    static String tenantOf(GuardTarget target, Pod pod) {
        return target.injected().map(GuardTarget.Injected::tenant).orElse(new MarkedObject(pod).label(Marks.TENANT));
    }

    /** The labels that the pod's successors have too, whatever their revision. */
    private static Map<String, String> selector(GuardTarget target, Pod pod) {
        Set<String> keys = new HashSet<>(List.of(InjectedMarks.INJECTED, "statefulset.kubernetes.io/pod-name"));
        keys.addAll(target.injected().flatMap(GuardTarget.Injected::object).map(NodeMarkers::selectorKeys)
                .orElse(Set.of(Marks.APP, Marks.KIND)));
        Map<String, String> labels = new TreeMap<>(pod.getMetadata().getLabels());
        labels.keySet().retainAll(keys);
        return labels;
    }

    private static Set<String> selectorKeys(HasMetadata object) {
        Optional<LabelSelector> selector = switch (object) {
            case Deployment deployment -> Optional.of(deployment.getSpec().getSelector());
            case StatefulSet set -> Optional.of(set.getSpec().getSelector());
            default -> Optional.empty();
        };
        return selector.map(LabelSelector::getMatchLabels).filter(labels -> !labels.isEmpty())
                .or(() -> PodTemplates.of(object).map(template -> template.getMetadata().getLabels())).orElse(Map.of())
                .keySet();
    }
}
