package dev.highlander.workloads.pipeline.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.schema.Format;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Set;

/** Detects that somebody has changed a field that we set. Defaults and fields that others add are no drift. */
final class Drift {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Set<String> QUANTITIES = Set.of("requests", "limits", "overhead", "sizeLimit", "divisor");
    /** Written as a whole, so that an addition is a change. */
    private static final Set<String> ATOMIC = Set.of("selector", "nodeSelector", "command", "args");

    private Drift() {}

    static boolean between(HasMetadata present, HasMetadata configuration) {
        return !contains(JSON.valueToTree(present).path("spec"), JSON.valueToTree(configuration).path("spec"), false);
    }

    private static boolean contains(JsonNode present, JsonNode wanted, boolean quantity) {
        if (wanted.isObject()) {
            return wanted.propertyStream().allMatch(field -> ATOMIC.contains(field.getKey())
                    ? present.path(field.getKey()).equals(field.getValue())
                    : contains(present.path(field.getKey()), field.getValue(),
                            quantity || QUANTITIES.contains(field.getKey())));
        }
        if (wanted.isArray()) {
            return wanted.valueStream()
                    .allMatch(element -> present.valueStream().anyMatch(other -> contains(other, element, quantity)));
        }
        if (present.isMissingNode()) {
            return Set.of("", "0", "false").contains(wanted.asText()); // the API server omits zero values
        }
        return present.asText().equals(wanted.asText())
                || (quantity && Format.QUANTITY.accepts(present.asText()) && Format.QUANTITY.accepts(wanted.asText())
                        && new Quantity(present.asText()).getNumericalAmount()
                                .compareTo(new Quantity(wanted.asText()).getNumericalAmount()) == 0);
    }
}
