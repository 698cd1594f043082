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

/** What the pods of a daemon set are like, and for which node each is. */
final class DaemonPods {
    /** The label that holds the hash of the revision that a pod was made of; revisions have it, too. */
    static final String REVISION = "controller-revision-hash";
    /** An elder label with the number of the template's version. */
    static final String GENERATION = "pod-template-generation";

    private static final String GENERATION_OF_SET = "deprecated.daemonset.template.generation";
    private static final String NODE_NAME = "metadata.name";
    private static final String KEY = "node.kubernetes.io/";

    private DaemonPods() {}

    /** What daemons bear, whatever their template says: they stay on a node in trouble, and come to one that takes no others. */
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

    /** The number of the set's template. */
    static String generation(DaemonSet set) {
        return requireNonNullElse(set.getMetadata().getAnnotations(), Map.<String, String>of())
                .getOrDefault(GENERATION_OF_SET, "");
    }

    /** Whether a pod is of the set's newest revision; the elder label counts as well, for revisions may be lost. */
    static boolean isCurrent(DaemonSet set, String hash, Pod pod) {
        Map<String, String> labels = requireNonNullElse(pod.getMetadata().getLabels(), Map.of());
        String generation = generation(set);
        return hash.equals(labels.get(REVISION))
                || (!generation.isEmpty() && generation.equals(labels.get(GENERATION)));
    }

    /** A pod for one node. Where else it could go has been decided already, so that this replaces all wishes of the template for nodes. */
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

    /** The node that a pod is on or made for; empty when it does not say. */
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
