package dev.highlander.resources.placement;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A pod's node affinity, pod affinity and pod anti-affinity, as in Kubernetes. */
public record Affinity(
        @Field(doc = "Node affinity: the nodes on which the pods may or should run.") Optional<ToNodes> nodeAffinity,
        @Field(doc = "Pod affinity: the pods to be co-located with.") Optional<ToPods> podAffinity,
        @Field(doc = "Pod anti-affinity: the pods not to be co-located with.") Optional<ToPods> podAntiAffinity) {

    private static final int MOST = 100;

    /** Required and preferred node affinity (Kubernetes' {@code NodeAffinity}). */
    public record ToNodes(
            @Field(doc = "Required node selector terms.") Optional<NodeTerms> requiredDuringSchedulingIgnoredDuringExecution,
            @Field(doc = "Preferred node selector terms.", max = MOST) List<WeightedNodes> preferredDuringSchedulingIgnoredDuringExecution) {}

    /** Node selector terms, of which one must match ({@code NodeSelector}). */
    public record NodeTerms(
            @Field(doc = "Node selector terms, of which at least one must match.", presence = Field.Presence.REQUIRED, max = MOST) List<NodeTerm> nodeSelectorTerms) {}

    /** Requirements that a node must all meet ({@code NodeSelectorTerm}). */
    public record NodeTerm(
            @Field(doc = "Requirements on the node's labels.", max = MOST) List<NodeDemand> matchExpressions,
            @Field(doc = "Requirements on the node's fields (metadata.name).", max = MOST) List<NodeDemand> matchFields) {}

    /** A requirement on a node's label or field ({@code NodeSelectorRequirement}). */
    public record NodeDemand(
            @Field(doc = "The label key.", presence = Field.Presence.REQUIRED, format = Format.LABEL_NAME) String key,
            @Field(doc = "The operator that relates the key to the values.", presence = Field.Presence.REQUIRED) NodeOperator operator,
            @Field(doc = "The values for the operator.", max = MOST) List<String> values) {}

    /** How a node's label is compared. */
    public enum NodeOperator {
        /** The label has one of the values. */
        In,
        /** The label is absent, or has none of the values. */
        NotIn,
        /** The label is present. */
        Exists,
        /** The label is absent. */
        DoesNotExist,
        /** The label is a number greater than the value. */
        Gt,
        /** The label is a number less than the value. */
        Lt
    }

    /** A weighted node preference ({@code PreferredSchedulingTerm}). */
    public record WeightedNodes(
            @Field(doc = "The weight of this preference.", presence = Field.Presence.REQUIRED, min = 1, max = MOST) int weight,
            @Field(doc = "The node selector term that preferred nodes match.", presence = Field.Presence.REQUIRED) NodeTerm preference) {}

    /** Required and preferred pod affinity or anti-affinity ({@code PodAffinity}, {@code PodAntiAffinity}). */
    public record ToPods(
            @Field(doc = "Required pod affinity terms.", max = MOST) List<PodTerm> requiredDuringSchedulingIgnoredDuringExecution,
            @Field(doc = "Preferred pod affinity terms.", max = MOST) List<WeightedPods> preferredDuringSchedulingIgnoredDuringExecution) {}

    /** A set of pods, and the topology key that defines co-location ({@code PodAffinityTerm}). */
    public record PodTerm(
            @Field(doc = "Selects the pods by label; none by default.") Optional<Selector> labelSelector,
            @Field(doc = "The node label that defines the topology domain, such as kubernetes.io/hostname.", presence = Field.Presence.REQUIRED, format = Format.LABEL_NAME) String topologyKey,
            @Field(doc = "Namespaces of the pods; the workload's own by default.", format = Format.NAME, max = MOST) List<String> namespaces,
            @Field(doc = "Selects the pods' namespaces by label.") Optional<Selector> namespaceSelector) {}

    /** A weighted pod affinity term ({@code WeightedPodAffinityTerm}). */
    public record WeightedPods(
            @Field(doc = "The weight of this preference.", presence = Field.Presence.REQUIRED, min = 1, max = MOST) int weight,
            @Field(doc = "The pod affinity term to which the weight applies.", presence = Field.Presence.REQUIRED) PodTerm podAffinityTerm) {}

    /** A label selector. An empty one matches everything. */
    public record Selector(
            @Field(doc = "Labels that must match.", names = Format.LABEL_NAME, format = Format.LABEL_VALUE) Map<String, String> matchLabels,
            @Field(doc = "Additional label requirements.", max = MOST) List<Demand> matchExpressions) {}

    /** A requirement on a label ({@code LabelSelectorRequirement}). */
    public record Demand(
            @Field(doc = "The label key.", presence = Field.Presence.REQUIRED, format = Format.LABEL_NAME) String key,
            @Field(doc = "The operator that relates the key to the values.", presence = Field.Presence.REQUIRED) Operator operator,
            @Field(doc = "The values for the operator.", format = Format.LABEL_VALUE, max = MOST) List<String> values) {}

    /** How a label is compared. */
    public enum Operator {
        /** The label has one of the values. */
        In,
        /** The label is absent, or has none of the values. */
        NotIn,
        /** The label is present. */
        Exists,
        /** The label is absent. */
        DoesNotExist
    }
}
