package dev.highlander.resources.placement;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.Optional;

/**
 * A taint of a node that does not keep pods away.
 *
 * @param key all taints if left out, which demands {@code Exists}
 * @param operator {@code Equal} if left out
 * @param effect all effects if left out
 * @param tolerationSeconds how long it is tolerated; for ever if left out. Only for {@code NoExecute}
 */
public record Toleration(
        @Field(doc = "Key of the taint; all taints by default.", format = Format.LABEL_NAME) Optional<String> key,
        @Field(doc = "Whether the taint's value counts (Equal) or not (Exists).") Optional<Operator> operator,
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
        /** They are not put there. */
        NoSchedule,
        /** They are put there last. */
        PreferNoSchedule,
        /** They are not put there, and end if they are there. */
        NoExecute
    }
}
