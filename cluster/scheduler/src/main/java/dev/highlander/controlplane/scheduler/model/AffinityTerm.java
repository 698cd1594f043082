package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A parsed pod affinity term. Pods from one template have equal terms, so the terms can be counted together.
 *
 * @param namespaces the namespaces to match, by name
 * @param namespaceQuery the selector for further namespaces
 * @param pods the pod label selector
 * @param topologyKey the node label that defines the topology domains
 */
public record AffinityTerm(Set<String> namespaces, LabelQuery namespaceQuery, LabelQuery pods, String topologyKey) {
    public AffinityTerm {
        namespaces = Set.copyOf(namespaces);
    }

    /** Parses a pod's term. Without namespaces or a namespace selector, it applies to the pod's own namespace. */
    static AffinityTerm of(PodAffinityTerm term, String namespace, Map<String, String> labels) {
        List<String> names = requireNonNullElse(term.getNamespaces(), List.<String>of());
        boolean own = names.isEmpty() && term.getNamespaceSelector() == null;
        LabelQuery pods = LabelQuery.of(term.getLabelSelector()).with(term.getMatchLabelKeys(), labels, true)
                .with(term.getMismatchLabelKeys(), labels, false);
        return new AffinityTerm(own ? Set.of(namespace) : Set.copyOf(names), LabelQuery.of(term.getNamespaceSelector()),
                pods,
                requireNonNullElse(term.getTopologyKey(), ""));
    }

    /** Whether it may match pods outside of {@link #namespaces}. */
    boolean hasNamespaceSelector() {
        return !namespaceQuery.nothing();
    }

    /** Whether it applies to pods of the namespace. */
    boolean covers(String namespace, Map<String, String> namespaceLabels) {
        return namespaces.contains(namespace) || namespaceQuery.matches(namespaceLabels);
    }

    /**
     * Whether the term matches a pod.
     *
     * @param namespaceLabels the labels of the pod's namespace
     */
    public boolean matches(String namespace, Map<String, String> namespaceLabels, Map<String, String> labels) {
        return pods.matches(labels) && covers(namespace, namespaceLabels);
    }
}
