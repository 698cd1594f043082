package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import java.util.function.UnaryOperator;

/** Looks up the converters for built-in kinds that are served in two versions: Events and HorizontalPodAutoscalers. */
public final class Conversions {
    private Conversions() {}

    /** Returns the converter from a served version to the storage version. */
    public static UnaryOperator<ObjectNode> toStorage(GroupVersion served, String plural) {
        return switch (served.apiVersion() + "/" + plural) {
            case "events.k8s.io/v1/events" -> EventConversion::toCore;
            case "autoscaling/v1/horizontalpodautoscalers" -> AutoscalerConversion::toV2;
            default -> throw new IllegalStateException("Nothing converts " + served + " " + plural);
        };
    }

    /** Returns the converter from the storage version to a served version. */
    public static UnaryOperator<ObjectNode> fromStorage(GroupVersion served, String plural) {
        return switch (served.apiVersion() + "/" + plural) {
            case "events.k8s.io/v1/events" -> EventConversion::fromCore;
            case "autoscaling/v1/horizontalpodautoscalers" -> AutoscalerConversion::fromV2;
            default -> throw new IllegalStateException("Nothing converts " + served + " " + plural);
        };
    }
}
