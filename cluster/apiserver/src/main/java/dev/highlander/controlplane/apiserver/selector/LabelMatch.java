package dev.highlander.controlplane.apiserver.selector;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/** Matches a structured label selector against labels, both given as JSON. */
public final class LabelMatch {
    private LabelMatch() {}

    /**
     * Whether the labels satisfy a valid selector.
     *
     * @param selector has {@code matchLabels} and {@code matchExpressions}, both optional
     * @param labels a map of strings, or a missing node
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
