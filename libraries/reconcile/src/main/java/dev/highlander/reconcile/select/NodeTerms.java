package dev.highlander.reconcile.select;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A parsed node selector. A node matches if it matches any term.
 *
 * @param terms the alternatives; an empty list matches no node
 */
public record NodeTerms(List<Term> terms) {
    /**
     * A node selector term, whose requirements must all hold.
     *
     * @param labels the {@code matchExpressions}
     * @param fields the {@code matchFields}; only {@code metadata.name} is supported
     */
    public record Term(List<Requirement> labels, List<Requirement> fields) {
        public Term {
            labels = List.copyOf(labels);
            fields = List.copyOf(fields);
        }

        /** An empty term is satisfied by no node, as in Kubernetes. */
        private boolean matches(String name, Map<String, String> values) {
            return !(labels.isEmpty() && fields.isEmpty())
                    && labels.stream().allMatch(one -> one.matches(values))
                    && fields.stream().allMatch(one -> one.matches(Map.of("metadata.name", name)));
        }
    }

    public NodeTerms {
        terms = List.copyOf(terms);
    }

    /** Parses a node selector. */
    public static NodeTerms of(NodeSelector selector) {
        return new NodeTerms(requireNonNullElse(selector.getNodeSelectorTerms(), List.<NodeSelectorTerm>of()).stream()
                .map(term -> new Term(requirements(term.getMatchExpressions()), requirements(term.getMatchFields())))
                .toList());
    }

    /** Returns whether the node satisfies one of the terms. */
    public boolean matches(Node node) {
        return matches(node.getMetadata().getName(),
                requireNonNullElse(node.getMetadata().getLabels(), Map.<String, String>of()));
    }

    /** Returns whether a node of that name with these labels satisfies one of the terms. */
    public boolean matches(String name, Map<String, String> labels) {
        return terms.stream().anyMatch(term -> term.matches(name, labels));
    }

    private static List<Requirement> requirements(@Nullable List<NodeSelectorRequirement> requirements) {
        return requireNonNullElse(requirements, List.<NodeSelectorRequirement>of()).stream()
                .map(one -> Requirement.of(one.getKey(), one.getOperator(), one.getValues())).toList();
    }
}
