package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes a pod's QoS class from its own requests and limits, or else from those of its containers. */
final class QualityOfService {
    private static final List<String> RESOURCES = List.of("cpu", "memory");

    private QualityOfService() {}

    /** {@code Guaranteed}, {@code Burstable} or {@code BestEffort}. */
    static String of(ObjectNode spec) {
        boolean asks = false;
        boolean guaranteed = true;
        List<JsonNode> owners = new ArrayList<>();
        if (spec.path("resources").isEmpty()) {
            spec.path("containers").forEach(owners::add);
            spec.path("initContainers").forEach(owners::add);
        } else {
            owners.add(spec);
        }
        for (JsonNode owner : owners) {
            ObjectNode resources = Tree.view(owner, "resources");
            ObjectNode requests = Tree.view(resources, "requests");
            ObjectNode limits = Tree.view(resources, "limits");
            for (String resource : RESOURCES) {
                JsonNode request = requests.get(resource);
                JsonNode limit = limits.get(resource);
                boolean limited = isPositive(limit);
                asks |= limited || isPositive(request);
                guaranteed &= limited && (request == null || isSame(request, limit));
            }
        }
        return !asks ? "BestEffort" : guaranteed ? "Guaranteed" : "Burstable";
    }

    private static boolean isPositive(@Nullable JsonNode amount) {
        return amount != null && Quantity.parse(amount.asText()).signum() > 0;
    }

    private static boolean isSame(JsonNode one, @Nullable JsonNode other) {
        return one.equals(other)
                || (other != null && Quantity.parse(one.asText()).compareTo(Quantity.parse(other.asText())) == 0);
    }
}
