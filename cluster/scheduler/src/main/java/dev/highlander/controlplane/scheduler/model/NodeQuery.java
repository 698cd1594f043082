package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.select.Requirement;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One term of a node selector: conditions on a node's labels and fields that must all hold.
 *
 * @param labels the conditions on labels
 * @param fields the conditions on fields, of which there is one: {@code metadata.name}
 */
public record NodeQuery(List<Requirement> labels, List<Requirement> fields) {
    private static final String NAME = "metadata.name";

    public NodeQuery {
        labels = List.copyOf(labels);
        fields = List.copyOf(fields);
    }

    static NodeQuery of(NodeSelectorTerm term) {
        return new NodeQuery(requirements(term.getMatchExpressions()), requirements(term.getMatchFields()));
    }

    /** The terms of a selector, of which a node must satisfy one. */
    static List<NodeQuery> of(NodeSelector selector) {
        return requireNonNullElse(selector.getNodeSelectorTerms(), List.<NodeSelectorTerm>of()).stream()
                .map(NodeQuery::of).toList();
    }

    /** Whether the node satisfies one of the terms. */
    static boolean anyMatches(List<NodeQuery> terms, NodeFacts node) {
        for (NodeQuery term : terms) {
            if (term.matches(node)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the only node names that can match the terms, or null if some term does not restrict names. */
    static @Nullable Set<String> names(List<NodeQuery> terms) {
        Set<String> all = new HashSet<>();
        for (NodeQuery term : terms) {
            Set<String> names = term.names();
            if (names == null) {
                return null;
            }
            all.addAll(names);
        }
        return terms.isEmpty() ? null : all;
    }

    /** Whether the node satisfies the term; an empty term is satisfied by none. */
    public boolean matches(NodeFacts node) {
        if (labels.isEmpty() && fields.isEmpty()) {
            return false;
        }
        for (Requirement requirement : labels) {
            if (!requirement.matches(node.labels())) {
                return false;
            }
        }
        for (Requirement requirement : fields) {
            if (!requirement.matches(Map.of(NAME, node.name()))) {
                return false;
            }
        }
        return true;
    }

    private @Nullable Set<String> names() {
        Set<String> names = null;
        for (Requirement field : fields) {
            if (field.key().equals(NAME) && field.operator() == Requirement.Operator.IN) {
                if (names == null) {
                    names = new HashSet<>(field.values());
                } else {
                    names.retainAll(field.values());
                }
            }
        }
        return names;
    }

    private static List<Requirement> requirements(@Nullable List<NodeSelectorRequirement> requirements) {
        return requireNonNullElse(requirements, List.<NodeSelectorRequirement>of()).stream()
                .map(one -> Requirement.of(one.getKey(), one.getOperator(), one.getValues())).toList();
    }
}
