package dev.highlander.controlplane.apiserver.selector;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/** Whether a label selector, as objects carry it, matches labels, as objects carry them. */
public final class LabelMatch {
    private LabelMatch() {}

    /**
     * Whether all that a valid selector demands holds.
     *
     * @param selector with {@code matchLabels} and {@code matchExpressions}, either of which may be missing
     * @param labels an object of texts; a missing node for none
     */
    public static boolean matches(JsonNode selector, JsonNode labels) {
        for (Map.Entry<String, JsonNode> wanted : selector.path("matchLabels").properties()) {
            if (!wanted.getValue().equals(labels.get(wanted.getKey()))) {
                return false;
            }
        }
        for (JsonNode expression : selector.path("matchExpressions")) {
            if (!holds(expression, labels.path(expression.path("key").asText()))) {
                return false;
            }
        }
        return true;
    }

    private static boolean holds(JsonNode expression, JsonNode label) {
        return switch (expression.path("operator").asText()) {
            case "In" -> isAmong(expression.path("values"), label);
            case "NotIn" -> !isAmong(expression.path("values"), label);
            case "Exists" -> !label.isMissingNode();
            case "DoesNotExist" -> label.isMissingNode();
            default -> false;
        };
    }

    private static boolean isAmong(JsonNode values, JsonNode label) {
        for (JsonNode value : values) {
            if (value.equals(label)) {
                return true;
            }
        }
        return false;
    }
}
