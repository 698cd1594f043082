package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.ArrayList;
import java.util.List;

/** Validates tolerations, taints, affinity, topology spread constraints and scheduling gates. */
final class SchedulingRules {
    private static final List<String> TAINT_EFFECTS = List.of("NoSchedule", "PreferNoSchedule", "NoExecute");
    private static final List<String> UNSATISFIABLE = List.of("DoNotSchedule", "ScheduleAnyway");
    private static final List<String> NODE_POLICIES = List.of("Honor", "Ignore");

    private static final List<String> LABEL_KEYS = List.of("matchLabelKeys", "mismatchLabelKeys");

    private SchedulingRules() {}

    static void tolerations(ArrayNode tolerations, FieldPath path, Problems problems) {
        for (int i = 0; i < tolerations.size(); i++) {
            toleration(tolerations.get(i), path.index(i), problems);
        }
    }

    /** Validates a node's taints, which must be unique by key and effect. */
    static void taints(ArrayNode taints, FieldPath path, Problems problems) {
        List<String> known = new ArrayList<>(taints.size());
        for (int i = 0; i < taints.size(); i++) {
            JsonNode taint = taints.get(i);
            FieldPath here = path.index(i);
            Check.format(Tree.text(taint, "key"), here.field("key"), problems, NameFormats::qualifiedName);
            for (String message : NameFormats.labelValue(Tree.text(taint, "value"))) {
                problems.invalid(here.field("value"), Tree.text(taint, "value"), message);
            }
            Check.oneOf(taint, "effect", here, problems, TAINT_EFFECTS);
            String key = Tree.text(taint, "effect") + " " + Tree.text(taint, "key");
            if (known.contains(key)) {
                problems.duplicate(here, taint);
            }
            known.add(key);
        }
    }

    static void affinity(ObjectNode affinity, FieldPath path, Problems problems) {
        if (affinity.get("nodeAffinity") instanceof ObjectNode node) {
            nodeAffinity(node, path.field("nodeAffinity"), problems);
        }
        for (String field : List.of("podAffinity", "podAntiAffinity")) {
            if (affinity.get(field) instanceof ObjectNode pods) {
                podAffinity(pods, path.field(field), problems);
            }
        }
    }

    /**
     * Merges {@code matchLabelKeys} and {@code mismatchLabelKeys} into a new pod's affinity and spread selectors, using the pod's
     * label values.
     */
    static void applyLabelKeys(ObjectNode pod) {
        JsonNode labels = pod.path("metadata").path("labels");
        List<JsonNode> terms = new ArrayList<>(pod.path("spec").path("affinity").findParents("topologyKey"));
        pod.path("spec").path("topologySpreadConstraints").forEach(terms::add);
        for (JsonNode term : terms) {
            if (term.get("labelSelector") instanceof ObjectNode selector) {
                for (String list : LABEL_KEYS) {
                    for (String key : Tree.texts(term, list)) {
                        if (labels.has(key)) {
                            selector.withArrayProperty("matchExpressions").addObject().put("key", key)
                                    .put("operator", list.startsWith("match") ? "In" : "NotIn")
                                    .putArray("values").add(labels.get(key));
                        }
                    }
                }
            }
        }
    }

    private static void labelKeys(JsonNode term, String list, FieldPath path, Problems problems) {
        if (!Tree.has(term, "labelSelector")) {
            Check.absent(term, list, path, problems, "must not be specified when labelSelector is not set");
        }
        Check.each(term, list, path, (key, at) -> Check.format(key.asText(), at, problems, NameFormats::qualifiedName));
    }

    /** How often a term's selector names a key. */
    private static long mentions(JsonNode term, JsonNode key) {
        JsonNode selector = term.path("labelSelector");
        return (selector.path("matchLabels").has(key.asText()) ? 1 : 0)
                + Tree.list(selector, "matchExpressions").valueStream().filter(one -> one.path("key").equals(key))
                        .count();
    }

    static void spread(ArrayNode constraints, FieldPath path, Problems problems) {
        List<String> known = new ArrayList<>(constraints.size());
        for (int i = 0; i < constraints.size(); i++) {
            JsonNode constraint = constraints.get(i);
            FieldPath here = path.index(i);
            Check.atLeast(constraint, "maxSkew", 1, here, problems, "must be greater than zero");
            Check.required(constraint, "topologyKey", here, problems);
            labelKeys(constraint, "matchLabelKeys", here, problems);
            Check.each(constraint, "matchLabelKeys", here, (name, at) -> {
                // applyLabelKeys has already added one occurrence.
                if (mentions(constraint, name) > 1) {
                    problems.invalid(at, name, "exists in both matchLabelKeys and labelSelector");
                }
            });
            Check.oneOfIfGiven(constraint, "whenUnsatisfiable", here, problems, UNSATISFIABLE);
            String key = "{" + Tree.text(constraint, "topologyKey") + ", " + Tree.text(constraint, "whenUnsatisfiable")
                    + "}";
            if (known.contains(key)) {
                problems.duplicate(path.index(known.indexOf(key)).field("{topologyKey, whenUnsatisfiable}"),
                        JsonNodeFactory.instance.textNode(key));
            }
            known.add(key);
            Check.atLeast(constraint, "minDomains", 1, here, problems, "must be greater than zero");
            if (Tree.has(constraint, "minDomains")
                    && !Tree.text(constraint, "whenUnsatisfiable").equals("DoNotSchedule")) {
                problems.invalid(here.field("minDomains"), constraint.path("minDomains"),
                        "can only use minDomains if whenUnsatisfiable=DoNotSchedule, not "
                                + Tree.text(constraint, "whenUnsatisfiable"));
            }
            Check.oneOfIfGiven(constraint, "nodeAffinityPolicy", here, problems, NODE_POLICIES);
            Check.oneOfIfGiven(constraint, "nodeTaintsPolicy", here, problems, NODE_POLICIES);
            SelectorRules.labelSelector(Tree.view(constraint, "labelSelector"), here.field("labelSelector"), problems);
        }
    }

    static void gates(ArrayNode gates, FieldPath path, Problems problems) {
        List<String> names = new ArrayList<>(gates.size());
        for (int i = 0; i < gates.size(); i++) {
            String name = Tree.text(gates.get(i), "name");
            Check.format(name, path.index(i), problems, NameFormats::qualifiedName);
            if (names.contains(name)) {
                problems.duplicate(path.index(i), gates.get(i).path("name"));
            }
            names.add(name);
        }
    }

    private static void toleration(JsonNode toleration, FieldPath path, Problems problems) {
        String key = Tree.text(toleration, "key");
        String operator = Tree.text(toleration, "operator");
        String value = Tree.text(toleration, "value");
        if (!key.isEmpty()) {
            Check.format(key, path.field("key"), problems, NameFormats::qualifiedName);
        } else if (!operator.equals("Exists")) {
            problems.invalid(path.field("operator"), operator,
                    "operator must be Exists when `key` is empty, which means "
                            + "\"match all values and all keys\"");
        }
        if (Tree.has(toleration, "tolerationSeconds") && !Tree.text(toleration, "effect").equals("NoExecute")) {
            problems.invalid(path.field("effect"), Tree.text(toleration, "effect"),
                    "effect must be 'NoExecute' when `tolerationSeconds` is set");
        }
        switch (operator) {
            case "Equal", "" -> {
                List<String> messages = NameFormats.labelValue(value);
                if (!messages.isEmpty()) {
                    problems.invalid(path.field("operator"), value, String.join(";", messages));
                }
            }
            case "Exists" -> {
                if (!value.isEmpty()) {
                    problems.invalid(path.field("operator"), toleration,
                            "value must be empty when `operator` is 'Exists'");
                }
            }
            default -> problems.notSupported(path.field("operator"), toleration.path("operator"),
                    List.of("Equal", "Exists"));
        }
        Check.oneOfIfGiven(toleration, "effect", path, problems, TAINT_EFFECTS);
    }

    private static void nodeAffinity(ObjectNode affinity, FieldPath path, Problems problems) {
        String required = "requiredDuringSchedulingIgnoredDuringExecution";
        if (affinity.get(required) instanceof ObjectNode selector) {
            SelectorRules.nodeSelector(selector, path.field(required), problems);
        }
        ArrayNode preferred = Tree.list(affinity, "preferredDuringSchedulingIgnoredDuringExecution");
        for (int i = 0; i < preferred.size(); i++) {
            FieldPath here = path.field("preferredDuringSchedulingIgnoredDuringExecution").index(i);
            weight(preferred.get(i), here, problems);
            SelectorRules.nodeTerm(Tree.view(preferred.get(i), "preference"), here.field("preference"), problems);
        }
    }

    private static void podAffinity(ObjectNode affinity, FieldPath path, Problems problems) {
        ArrayNode required = Tree.list(affinity, "requiredDuringSchedulingIgnoredDuringExecution");
        for (int i = 0; i < required.size(); i++) {
            podTerm(required.get(i), path.field("requiredDuringSchedulingIgnoredDuringExecution").index(i), problems);
        }
        ArrayNode preferred = Tree.list(affinity, "preferredDuringSchedulingIgnoredDuringExecution");
        for (int i = 0; i < preferred.size(); i++) {
            FieldPath here = path.field("preferredDuringSchedulingIgnoredDuringExecution").index(i);
            weight(preferred.get(i), here, problems);
            podTerm(Tree.view(preferred.get(i), "podAffinityTerm"), here.field("podAffinityTerm"), problems);
        }
    }

    private static void podTerm(JsonNode term, FieldPath path, Problems problems) {
        SelectorRules.labelSelector(Tree.view(term, "labelSelector"), path.field("labelSelector"), problems);
        SelectorRules.labelSelector(Tree.view(term, "namespaceSelector"), path.field("namespaceSelector"), problems);
        for (JsonNode namespace : Tree.list(term, "namespaces")) {
            Check.format(namespace.asText(), path.field("namespace"), problems, NameFormats::dnsLabel);
        }
        LABEL_KEYS.forEach(list -> labelKeys(term, list, path, problems));
        Check.each(term, "matchLabelKeys", path, (key, at) -> {
            // applyLabelKeys has already added one occurrence.
            if (mentions(term, key) > 1) {
                problems.invalid(path.index(Tree.texts(term, "matchLabelKeys").indexOf(key.asText())), key,
                        "exists in both matchLabelKeys and labelSelector");
            }
            if (Tree.texts(term, "mismatchLabelKeys").contains(key.asText())) {
                problems.invalid(at, key, "exists in both matchLabelKeys and mismatchLabelKeys");
            }
        });
        topologyKey(term, path, problems);
    }

    private static void topologyKey(JsonNode object, FieldPath path, Problems problems) {
        String key = Tree.text(object, "topologyKey");
        if (key.isEmpty()) {
            problems.required(path.field("topologyKey"), "can not be empty");
        }
        Check.format(key, path.field("topologyKey"), problems, NameFormats::qualifiedName);
    }

    private static void weight(JsonNode term, FieldPath path, Problems problems) {
        long weight = Tree.number(term, "weight");
        if (weight < 1 || weight > 100) {
            problems.invalid(path.field("weight"), JsonNodeFactory.instance.numberNode(weight),
                    "must be in the range 1-100");
        }
    }
}
