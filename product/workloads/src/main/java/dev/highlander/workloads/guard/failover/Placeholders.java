package dev.highlander.workloads.guard.failover;

import dev.highlander.resources.schema.Format;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.pod.HelperPods;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.PodStorage;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorTermBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.util.List;
import java.util.Optional;

/**
 * Pending pods that ask an autoscaler for a node. A holder whose kubelet is dead runs on until another node has room, and an autoscaler adds one only for an
 * unschedulable pod. A placeholder needs what the holder needs, has neither its program nor its volumes, and is removed as soon as it is scheduled.
 */
final class Placeholders {
    /** The annotation that names the holder's node. */
    private static final String SILENT_NODE = "highlander.plexobject.io/silent-node";

    private Placeholders() {}

    /** It belongs to the holder, and goes with it. */
    static Pod of(GuardTarget target, Pod holder, PodStorage storage) {
        PodSpec guarded = holder.getSpec();
        PodSpecBuilder spec = HelperPods.script(guarded, "placeholder", "exit 0");
        Container idle = spec.buildFirstContainer();
        spec.withInitContainers(sized(idle, "init-", guarded.getInitContainers()))
                .withContainers(sized(idle, "main-", guarded.getContainers())).withResources(guarded.getResources())
                .withRestartPolicy("Never").withNodeSelector(guarded.getNodeSelector())
                .withTolerations(guarded.getTolerations()).withPriorityClassName(guarded.getPriorityClassName())
                .withSchedulerName(guarded.getSchedulerName()).withRuntimeClassName(guarded.getRuntimeClassName())
                .withAffinity(affinity(guarded, storage));
        return new PodBuilder()
                .withNewMetadataLike(NodeMarkers.metadata(holder, InjectedMarks.LOST_NODE, "placeholder"))
                .withName("highlander-placeholder-" + holder.getMetadata().getUid())
                .addToLabels(Marks.TENANT, NodeMarkers.tenantOf(target, holder))
                .addToAnnotations(SILENT_NODE, guarded.getNodeName())
                .withOwnerReferences(ObjectName.referenceTo(holder)).endMetadata().withSpec(spec.build()).build();
    }

    /** The node of the holder that a placeholder stands for; empty for any other pod. */
    static Optional<String> silentNode(Pod pod) {
        return Optional.of(new MarkedObject(pod).annotation(SILENT_NODE)).filter(Format.SUBDOMAIN::accepts);
    }

    /** One container for each of the holder's, so that the scheduler, a quota and a LimitRange judge both pods alike. */
    private static List<Container> sized(Container idle, String prefix, List<Container> originals) {
        return originals.stream()
                .map(original -> new ContainerBuilder(idle)
                        .withName(prefix + originals.indexOf(original))
                        .withResources(original.getResources()).withPorts(original.getPorts())
                        .withRestartPolicy(original.getRestartPolicy()).build())
                .toList();
    }

    /** The holder's affinity, confined to the nodes that reach its volumes. Unlike a successor, a placeholder is scheduled while the holder exists. */
    private static Affinity affinity(PodSpec guarded, PodStorage storage) {
        Affinity affinity = new AffinityBuilder(guarded.getAffinity()).editOrNewNodeAffinity().endNodeAffinity()
                .build();
        if (affinity.getPodAntiAffinity() != null) {
            affinity.getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution()
                    .removeIf(term -> term.getLabelSelector() != null
                            && term.getLabelSelector().getMatchLabels().containsKey(InjectedMarks.SINGLE_WRITER));
        }
        for (PersistentVolume volume : storage.persistentVolumes()) {
            if (volume.getSpec().getNodeAffinity() != null) {
                NodeSelector before = affinity.getNodeAffinity().getRequiredDuringSchedulingIgnoredDuringExecution();
                NodeSelector reaching = volume.getSpec().getNodeAffinity().getRequired();
                affinity.getNodeAffinity().setRequiredDuringSchedulingIgnoredDuringExecution(
                        before == null ? reaching : both(before, reaching));
            }
        }
        return affinity;
    }

    /** A node must match one term of a selector, so each term of one is combined with each of the other. */
    private static NodeSelector both(NodeSelector one, NodeSelector other) {
        return new NodeSelector(one.getNodeSelectorTerms().stream()
                .flatMap(first -> other.getNodeSelectorTerms().stream()
                        .map(second -> new NodeSelectorTermBuilder(first)
                                .addAllToMatchExpressions(second.getMatchExpressions())
                                .addAllToMatchFields(second.getMatchFields()).build()))
                .toList());
    }
}
