package dev.highlander.resources.placement;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A pod's node affinity, pod affinity and pod anti-affinity, as in Kubernetes. */
public record Affinity(
        @Field(doc = "Which nodes it runs on.") Optional<ToNodes> nodeAffinity,
        @Field(doc = "Which pods it runs beside.") Optional<ToPods> podAffinity,
        @Field(doc = "Which pods it does not run beside.") Optional<ToPods> podAntiAffinity) {

    private static final int MOST = 100;

    /** Required and preferred node affinity (Kubernetes' {@code NodeAffinity}). */
    public record ToNodes(
            @Field(doc = "Required node selector terms.") Optional<NodeTerms> requiredDuringSchedulingIgnoredDuringExecution,
            @Field(doc = "Preferred node selector terms.", max = MOST) List<WeightedNodes> preferredDuringSchedulingIgnoredDuringExecution) {}

    /** Node selector terms, of which one must match ({@code NodeSelector}). */
    public record NodeTerms(
            @Field(doc = "Terms of which one must hold.", presence = Field.Presence.REQUIRED, max = MOST) List<NodeTerm> nodeSelectorTerms) {}

    /** Requirements that a node must all meet ({@code NodeSelectorTerm}). */
    public record NodeTerm(
            @Field(doc = "Requirements on the node's labels.", max = MOST) List<NodeDemand> matchExpressions,
            @Field(doc = "Requirements on the node's fields (metadata.name).", max = MOST) List<NodeDemand> matchFields) {}

    /** A requirement on a node's label or field ({@code NodeSelectorRequirement}). */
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

    /** A weighted node preference ({@code PreferredSchedulingTerm}). */
    public record WeightedNodes(
            @Field(doc = "How much they are preferred.", presence = Field.Presence.REQUIRED, min = 1, max = MOST) int weight,
            @Field(doc = "Which nodes.", presence = Field.Presence.REQUIRED) NodeTerm preference) {}

    /** Required and preferred pod affinity or anti-affinity ({@code PodAffinity}, {@code PodAntiAffinity}). */
    public record ToPods(
            @Field(doc = "Required pod affinity terms.", max = MOST) List<PodTerm> requiredDuringSchedulingIgnoredDuringExecution,
            @Field(doc = "Preferred pod affinity terms.", max = MOST) List<WeightedPods> preferredDuringSchedulingIgnoredDuringExecution) {}

    /** A set of pods, and the topology key that defines co-location ({@code PodAffinityTerm}). */
    public record PodTerm(
            @Field(doc = "Which pods; none by default.") Optional<Selector> labelSelector,
            @Field(doc = "The node label that defines the topology domain, such as kubernetes.io/hostname.", presence = Field.Presence.REQUIRED, format = Format.LABEL_NAME) String topologyKey,
            @Field(doc = "Namespaces of the pods; the workload's own by default.", format = Format.NAME, max = MOST) List<String> namespaces,
            @Field(doc = "Namespaces of the pods, by their labels.") Optional<Selector> namespaceSelector) {}

    /** A weighted pod affinity term ({@code WeightedPodAffinityTerm}). */
    public record WeightedPods(
            @Field(doc = "How much it is preferred.", presence = Field.Presence.REQUIRED, min = 1, max = MOST) int weight,
            @Field(doc = "Which pods.", presence = Field.Presence.REQUIRED) PodTerm podAffinityTerm) {}

    /** A label selector. An empty one matches everything. */
    public record Selector(
            @Field(doc = "Labels that must match.", names = Format.LABEL_NAME, format = Format.LABEL_VALUE) Map<String, String> matchLabels,
            @Field(doc = "Additional label requirements.", max = MOST) List<Demand> matchExpressions) {}

    /** A requirement on a label ({@code LabelSelectorRequirement}). */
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
