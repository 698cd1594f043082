package dev.highlander.resources.placement;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Near what a pod runs, and far from what. */
public record Affinity(
        @Field(doc = "Which nodes it runs on.") Optional<ToNodes> nodeAffinity,
        @Field(doc = "Which pods it runs beside.") Optional<ToPods> podAffinity,
        @Field(doc = "Which pods it does not run beside.") Optional<ToPods> podAntiAffinity) {

    private static final int MOST = 100;

    /** Nodes that are demanded and nodes that are preferred. */
    public record ToNodes(
            @Field(doc = "Required node selector terms.") Optional<NodeTerms> requiredDuringSchedulingIgnoredDuringExecution,
            @Field(doc = "Preferred node selector terms.", max = MOST) List<WeightedNodes> preferredDuringSchedulingIgnoredDuringExecution) {}

    /** Terms of which one must hold. */
    public record NodeTerms(
            @Field(doc = "Terms of which one must hold.", presence = Field.Presence.REQUIRED, max = MOST) List<NodeTerm> nodeSelectorTerms) {}

    /** What must all be so of a node. */
    public record NodeTerm(
            @Field(doc = "Requirements on the node's labels.", max = MOST) List<NodeDemand> matchExpressions,
            @Field(doc = "Requirements on the node's fields (metadata.name).", max = MOST) List<NodeDemand> matchFields) {}

    /** A demand on a label or field of a node. */
    public record NodeDemand(
            @Field(doc = "Name of the label.", presence = Field.Presence.REQUIRED, format = Format.LABEL_NAME) String key,
            @Field(doc = "How it is compared.", presence = Field.Presence.REQUIRED) NodeOperator operator,
            @Field(doc = "What it is compared with.", max = MOST) List<String> values) {}

    /** How a node's label is compared. */
    public enum NodeOperator {
        /** It has one of the values. */
        In,
        /** It has none of the values, or is not there. */
        NotIn,
        /** It is there. */
        Exists,
        /** It is not there. */
        DoesNotExist,
        /** It is a greater number. */
        Gt,
        /** It is a smaller number. */
        Lt
    }

    /** Nodes that are preferred. */
    public record WeightedNodes(
            @Field(doc = "How much they are preferred.", presence = Field.Presence.REQUIRED, min = 1, max = MOST) int weight,
            @Field(doc = "Which nodes.", presence = Field.Presence.REQUIRED) NodeTerm preference) {}

    /** Pods that are demanded beside it, or not, and those that are preferred so. */
    public record ToPods(
            @Field(doc = "Required pod affinity terms.", max = MOST) List<PodTerm> requiredDuringSchedulingIgnoredDuringExecution,
            @Field(doc = "Preferred pod affinity terms.", max = MOST) List<WeightedPods> preferredDuringSchedulingIgnoredDuringExecution) {}

    /** Pods, and what it means to be beside them. */
    public record PodTerm(
            @Field(doc = "Which pods; none by default.") Optional<Selector> labelSelector,
            @Field(doc = "The node label that defines the topology domain, such as kubernetes.io/hostname.", presence = Field.Presence.REQUIRED, format = Format.LABEL_NAME) String topologyKey,
            @Field(doc = "Namespaces of the pods; the workload's own by default.", format = Format.NAME, max = MOST) List<String> namespaces,
            @Field(doc = "Namespaces of the pods, by their labels.") Optional<Selector> namespaceSelector) {}

    /** Pods that are preferred beside it, or elsewhere. */
    public record WeightedPods(
            @Field(doc = "How much it is preferred.", presence = Field.Presence.REQUIRED, min = 1, max = MOST) int weight,
            @Field(doc = "Which pods.", presence = Field.Presence.REQUIRED) PodTerm podAffinityTerm) {}

    /** Objects by their labels; all if it demands nothing. */
    public record Selector(
            @Field(doc = "Labels that must match.", names = Format.LABEL_NAME, format = Format.LABEL_VALUE) Map<String, String> matchLabels,
            @Field(doc = "Additional label requirements.", max = MOST) List<Demand> matchExpressions) {}

    /** A demand on a label. */
    public record Demand(
            @Field(doc = "Name of the label.", presence = Field.Presence.REQUIRED, format = Format.LABEL_NAME) String key,
            @Field(doc = "How it is compared.", presence = Field.Presence.REQUIRED) Operator operator,
            @Field(doc = "What it is compared with.", format = Format.LABEL_VALUE, max = MOST) List<String> values) {}

    /** How a label is compared. */
    public enum Operator {
        /** It has one of the values. */
        In,
        /** It has none of the values, or is not there. */
        NotIn,
        /** It is there. */
        Exists,
        /** It is not there. */
        DoesNotExist
    }
}
