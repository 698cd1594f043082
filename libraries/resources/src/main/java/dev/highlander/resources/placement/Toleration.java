package dev.highlander.resources.placement;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.Optional;

/**
 * A toleration of node taints, as in Kubernetes.
 *
 * @param key the taint's key; omit it, with the operator {@code Exists}, to match all taints
 * @param operator {@code Equal} by default
 * @param effect all effects by default
 * @param tolerationSeconds how long a {@code NoExecute} taint is tolerated; forever by default
 */
public record Toleration(
        @Field(doc = "Key of the taint; all taints by default.", format = Format.LABEL_NAME) Optional<String> key,
        @Field(doc = "Equal matches the taint's value; Exists matches any value.") Optional<Operator> operator,
        @Field(doc = "Value of the taint.", format = Format.LABEL_VALUE) Optional<String> value,
        @Field(doc = "Effect of the taint; all effects by default.") Optional<Effect> effect,
        @Field(doc = "How long a NoExecute taint is tolerated; unlimited by default.", min = 0, max = Integer.MAX_VALUE) Optional<Long> tolerationSeconds) {

    /** How a taint is compared. */
    public enum Operator {
        /** Key and value are the same. */
        Equal,
        /** The key is there, with any value. */
        Exists
    }

    /** What a taint does to pods that do not tolerate it. */
    public enum Effect {
        /** The pods are not scheduled on the node. */
        NoSchedule,
        /** The scheduler avoids the node if it can. */
        PreferNoSchedule,
        /** The pods are not scheduled on the node, and are evicted from it. */
        NoExecute
    }
}
