package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;

/** Validates label selectors and node selectors. */
public final class SelectorRules {
    private SelectorRules() {}

    public static void labelSelector(ObjectNode selector, FieldPath path, Problems problems) {
        MetadataRules.labels(Tree.view(selector, "matchLabels"), path.field("matchLabels"), problems);
        ArrayNode expressions = Tree.list(selector, "matchExpressions");
        for (int i = 0; i < expressions.size(); i++) {
            labelRequirement(expressions.get(i), path.field("matchExpressions").index(i), problems);
        }
    }

    /** Validates a label selector, and returns whether it is valid. */
    static boolean isValid(ObjectNode selector, FieldPath path, Problems problems) {
        int before = problems.all().size();
        labelSelector(selector, path, problems);
        return problems.all().size() == before;
    }

    /** Whether a selector has no requirements, and so matches everything. */
    static boolean isEmpty(ObjectNode selector) {
        return Tree.view(selector, "matchLabels").isEmpty() && Tree.list(selector, "matchExpressions").isEmpty();
    }

    /** Validates a node selector, which needs at least one term. */
    static void nodeSelector(ObjectNode selector, FieldPath path, Problems problems) {
        ArrayNode terms = Tree.list(selector, "nodeSelectorTerms");
        FieldPath list = path.field("nodeSelectorTerms");
        if (terms.isEmpty()) {
            problems.required(list, "must have at least one node selector term");
        }
        for (int i = 0; i < terms.size(); i++) {
            nodeTerm(terms.get(i), list.index(i), problems);
            Check.each(terms.get(i), "matchExpressions", list.index(i),
                    (requirement, here) -> Check.each(requirement, "values", here,
                            (value, at) -> Check.format(value.asText(), at, problems, NameFormats::labelValue)));
        }
    }

    static void nodeTerm(JsonNode term, FieldPath path, Problems problems) {
        ArrayNode expressions = Tree.list(term, "matchExpressions");
        for (int i = 0; i < expressions.size(); i++) {
            nodeRequirement(expressions.get(i), path.field("matchExpressions").index(i), problems);
        }
        ArrayNode fields = Tree.list(term, "matchFields");
        for (int i = 0; i < fields.size(); i++) {
            fieldRequirement(fields.get(i), path.field("matchFields").index(i), problems);
        }
    }

    private static void labelRequirement(JsonNode requirement, FieldPath path, Problems problems) {
        ArrayNode values = Tree.list(requirement, "values");
        switch (Tree.text(requirement, "operator")) {
            case "In", "NotIn" -> valuesNeeded(values, path, problems);
            case "Exists", "DoesNotExist" -> valuesForbidden(values, path, problems);
            default -> problems.invalid(path.field("operator"), Tree.text(requirement, "operator"),
                    "not a valid selector operator");
        }
        Check.format(Tree.text(requirement, "key"), path.field("key"), problems, NameFormats::qualifiedName);
        for (int i = 0; i < values.size(); i++) {
            Check.format(values.get(i).asText(), path.field("values").index(i), problems, NameFormats::labelValue);
        }
    }

    private static void nodeRequirement(JsonNode requirement, FieldPath path, Problems problems) {
        ArrayNode values = Tree.list(requirement, "values");
        switch (Tree.text(requirement, "operator")) {
            case "In", "NotIn" -> valuesNeeded(values, path, problems);
            case "Exists", "DoesNotExist" -> valuesForbidden(values, path, problems);
            case "Gt", "Lt" -> {
                if (values.size() != 1) {
                    problems.required(path.field("values"),
                            "must be specified single value when `operator` is 'Lt' or 'Gt'");
                }
            }
            default -> problems.invalid(path.field("operator"), Tree.text(requirement, "operator"),
                    "not a valid selector operator");
        }
        Check.format(Tree.text(requirement, "key"), path.field("key"), problems, NameFormats::qualifiedName);
    }

    private static void fieldRequirement(JsonNode requirement, FieldPath path, Problems problems) {
        ArrayNode values = Tree.list(requirement, "values");
        switch (Tree.text(requirement, "operator")) {
            case "In", "NotIn" -> {
                if (values.size() != 1) {
                    problems.required(path.field("values"),
                            "must be only one value when `operator` is 'In' or 'NotIn' for node field selector");
                }
            }
            default -> problems.invalid(path.field("operator"), Tree.text(requirement, "operator"),
                    "not a valid selector operator");
        }
        if (!Tree.text(requirement, "key").equals("metadata.name")) {
            problems.invalid(path.field("key"), Tree.text(requirement, "key"), "not a valid field selector key");
            return;
        }
        for (int i = 0; i < values.size(); i++) {
            Check.format(values.get(i).asText(), path.field("values").index(i), problems, NameFormats::dnsSubdomain);
        }
    }

    private static void valuesNeeded(ArrayNode values, FieldPath path, Problems problems) {
        if (values.isEmpty()) {
            problems.required(path.field("values"), "must be specified when `operator` is 'In' or 'NotIn'");
        }
    }

    private static void valuesForbidden(ArrayNode values, FieldPath path, Problems problems) {
        if (!values.isEmpty()) {
            problems.forbidden(path.field("values"),
                    "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
        }
    }
}
