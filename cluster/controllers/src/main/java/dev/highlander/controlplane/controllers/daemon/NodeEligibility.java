package dev.highlander.controlplane.controllers.daemon;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.select.NodeTerms;
import dev.highlander.reconcile.select.Tolerations;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which nodes are eligible for a DaemonSet's pods. Resource fit is left to the scheduler.
 *
 * @param name the template's nodeName; empty for any node
 * @param labels the node selector
 * @param terms the required node affinity, or null
 * @param tolerations the pods' tolerations
 */
record NodeEligibility(String name, Map<String, String> labels, @Nullable NodeTerms terms,
        List<Toleration> tolerations) {
    /** A node's eligibility. */
    enum Verdict {
        /** The node should run a pod. */
        RUN,
        /** The node gets no new pod, but an existing one may keep running. */
        STAY,
        /** The node should not run a pod. */
        NONE
    }

    static NodeEligibility of(DaemonSet set) {
        PodSpec spec = set.getSpec().getTemplate().getSpec();
        var affinity = spec.getAffinity() == null ? null : spec.getAffinity().getNodeAffinity();
        var required = affinity == null ? null : affinity.getRequiredDuringSchedulingIgnoredDuringExecution();
        return new NodeEligibility(requireNonNullElse(spec.getNodeName(), ""),
                requireNonNullElse(spec.getNodeSelector(), Map.of()),
                required == null ? null : NodeTerms.of(required), DaemonPods.tolerations(spec));
    }

    Verdict judge(Node node) {
        Map<String, String> found = requireNonNullElse(node.getMetadata().getLabels(), Map.of());
        if ((!name.isEmpty() && !name.equals(node.getMetadata().getName()))
                || !found.entrySet().containsAll(labels.entrySet())
                || (terms != null && !terms.matches(node))) {
            return Verdict.NONE;
        }
        List<Taint> untolerated = node.getSpec() == null
                ? List.of()
                : requireNonNullElse(node.getSpec().getTaints(), List.<Taint>of()).stream()
                        .filter(taint -> !Tolerations.cover(tolerations, taint)).toList();
        if (untolerated.stream().anyMatch(taint -> "NoExecute".equals(taint.getEffect()))) {
            return Verdict.NONE;
        }
        return untolerated.stream().anyMatch(taint -> "NoSchedule".equals(taint.getEffect()))
                ? Verdict.STAY
                : Verdict.RUN;
    }
}
