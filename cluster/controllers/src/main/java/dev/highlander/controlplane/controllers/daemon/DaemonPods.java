package dev.highlander.controlplane.controllers.daemon;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.PodWriter;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.NodeSelectorTermBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds a DaemonSet's pods, and reads their revision and target node. */
final class DaemonPods {
    /** The label with the revision hash, on both pods and ControllerRevisions. */
    static final String REVISION = "controller-revision-hash";
    /** The legacy label with the template's generation. */
    static final String GENERATION = "pod-template-generation";

    private static final String GENERATION_OF_SET = "deprecated.daemonset.template.generation";
    private static final String NODE_NAME = "metadata.name";
    private static final String KEY = "node.kubernetes.io/";

    private DaemonPods() {}

    /**
     * Adds the standard daemon tolerations, so that pods stay on unhealthy nodes and are scheduled onto cordoned ones.
     */
    static List<Toleration> tolerations(PodSpec template) {
        List<Toleration> all = new ArrayList<>(
                requireNonNullElse(template.getTolerations(), List.<Toleration>of()));
        add(all, "not-ready", "NoExecute");
        add(all, "unreachable", "NoExecute");
        add(all, "disk-pressure", "NoSchedule");
        add(all, "memory-pressure", "NoSchedule");
        add(all, "pid-pressure", "NoSchedule");
        add(all, "unschedulable", "NoSchedule");
        if (Boolean.TRUE.equals(template.getHostNetwork())) {
            add(all, "network-unavailable", "NoSchedule");
        }
        return all;
    }

    /** Returns the template generation. */
    static String generation(DaemonSet set) {
        return requireNonNullElse(set.getMetadata().getAnnotations(), Map.<String, String>of())
                .getOrDefault(GENERATION_OF_SET, "");
    }

    /** Whether a pod has the latest revision. The legacy label counts too, because ControllerRevisions may be lost. */
    static boolean isCurrent(DaemonSet set, String hash, Pod pod) {
        Map<String, String> labels = requireNonNullElse(pod.getMetadata().getLabels(), Map.of());
        String generation = generation(set);
        return hash.equals(labels.get(REVISION))
                || (!generation.isEmpty() && generation.equals(labels.get(GENERATION)));
    }

    /**
     * Builds the pod for one node. Eligibility is already checked, so the node's name replaces the template's required
     * node affinity.
     */
    static Pod pod(DaemonSet set, String hash, String node) {
        return new PodBuilder(PodWriter.from(set.getSpec().getTemplate(), set)).editMetadata()
                .addToLabels(REVISION, hash)
                .addToLabels(GENERATION, generation(set))
                .endMetadata()
                .editOrNewSpec()
                .withTolerations(tolerations(set.getSpec().getTemplate().getSpec()))
                .editOrNewAffinity().editOrNewNodeAffinity()
                .withNewRequiredDuringSchedulingIgnoredDuringExecution()
                .withNodeSelectorTerms(new NodeSelectorTermBuilder()
                        .withMatchFields(new NodeSelectorRequirement(NODE_NAME, "In", List.of(node))).build())
                .endRequiredDuringSchedulingIgnoredDuringExecution()
                .endNodeAffinity().endAffinity()
                .endSpec()
                .build();
    }

    /** Returns the node that a pod is bound to or targets by affinity; otherwise empty. */
    static String node(Pod pod) {
        String bound = pod.getSpec().getNodeName();
        if (bound != null && !bound.isEmpty()) {
            return bound;
        }
        var affinity = pod.getSpec().getAffinity();
        var nodes = affinity == null || affinity.getNodeAffinity() == null
                ? null
                : affinity.getNodeAffinity().getRequiredDuringSchedulingIgnoredDuringExecution();
        for (NodeSelectorTerm term : nodes == null ? List.<NodeSelectorTerm>of() : nodes.getNodeSelectorTerms()) {
            for (NodeSelectorRequirement field : term.getMatchFields()) {
                if (NODE_NAME.equals(field.getKey()) && "In".equals(field.getOperator())
                        && field.getValues().size() == 1) {
                    return field.getValues().getFirst();
                }
            }
        }
        return "";
    }

    private static void add(List<Toleration> all, String key, String effect) {
        Toleration wanted = new TolerationBuilder().withKey(KEY + key).withOperator("Exists").withEffect(effect)
                .build();
        if (!all.contains(wanted)) {
            all.add(wanted);
        }
    }
}
