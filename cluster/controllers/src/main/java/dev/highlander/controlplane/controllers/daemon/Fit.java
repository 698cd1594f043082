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
 * What a daemon set asks of a node. Whether there is room is the scheduler's business.
 *
 * @param name the only node that will do; empty for all
 * @param labels labels that the node must have
 * @param terms further conditions, or null
 * @param tolerations the taints that the pods bear
 */
record Fit(String name, Map<String, String> labels, @Nullable NodeTerms terms, List<Toleration> tolerations) {
    /** What a node is to a daemon set. */
    enum Verdict {
        /** It shall have a pod. */
        RUN,
        /** It gets none, but one that is there may stay. */
        STAY,
        /** It shall have none. */
        NONE
    }

    /** Reads what a set asks for. */
    static Fit of(DaemonSet set) {
        PodSpec spec = set.getSpec().getTemplate().getSpec();
        var affinity = spec.getAffinity() == null ? null : spec.getAffinity().getNodeAffinity();
        var required = affinity == null ? null : affinity.getRequiredDuringSchedulingIgnoredDuringExecution();
        return new Fit(requireNonNullElse(spec.getNodeName(), ""),
                requireNonNullElse(spec.getNodeSelector(), Map.of()),
                required == null ? null : NodeTerms.of(required), DaemonPods.tolerations(spec));
    }

    /** What this node is to the set. */
    Verdict judge(Node node) {
        Map<String, String> found = requireNonNullElse(node.getMetadata().getLabels(), Map.of());
        if ((!name.isEmpty() && !name.equals(node.getMetadata().getName()))
                || !found.entrySet().containsAll(labels.entrySet())
                || (terms != null && !terms.matches(node))) {
            return Verdict.NONE;
        }
        List<Taint> unborne = node.getSpec() == null
                ? List.of()
                : requireNonNullElse(node.getSpec().getTaints(), List.<Taint>of()).stream()
                        .filter(taint -> !Tolerations.cover(tolerations, taint)).toList();
        if (unborne.stream().anyMatch(taint -> "NoExecute".equals(taint.getEffect()))) {
            return Verdict.NONE;
        }
        return unborne.stream().anyMatch(taint -> "NoSchedule".equals(taint.getEffect())) ? Verdict.STAY : Verdict.RUN;
    }
}
