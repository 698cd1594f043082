package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Validates pod spec updates, which mainly may change images, shorten the deadline, add tolerations and remove
 * scheduling gates.
 */
final class PodUpdateRules {
    private static final String UPDATABLE = "`spec.containers[*].image`,`spec.initContainers[*].image`,"
            + "`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),"
            + "`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";

    private PodUpdateRules() {}

    static void check(ObjectNode updated, ObjectNode old, FieldPath path, Problems problems) {
        for (String list : List.of("containers", "initContainers")) {
            if (Tree.list(updated, list).size() != Tree.list(old, list).size()) {
                problems.forbidden(path.field(list), "pod updates may not add or remove containers");
                return;
            }
        }
        if (!deadline(updated, old, path, problems)) {
            return;
        }
        tolerations(updated, old, path.field("tolerations"), problems);
        boolean gated = !Tree.list(old, "schedulingGates").isEmpty();
        gates(Tree.list(updated, "schedulingGates"), Tree.list(old, "schedulingGates"), path.field("schedulingGates"),
                problems);
        if (gated) {
            narrowed(updated, old, path, problems);
        }
        Set<String> changed = new TreeSet<>();
        compare(updated, old, gated, changed);
        compare(old, updated, gated, changed);
        if (!changed.isEmpty()) {
            problems.forbidden(path, "pod updates may not change fields other than " + UPDATABLE + "\nchanged: "
                    + String.join(", ", changed));
        }
    }

    private static boolean deadline(ObjectNode updated, ObjectNode old, FieldPath path, Problems problems) {
        JsonNode now = Tree.value(updated, "activeDeadlineSeconds");
        JsonNode before = Tree.value(old, "activeDeadlineSeconds");
        FieldPath here = path.field("activeDeadlineSeconds");
        if (now == null) {
            if (before != null) {
                problems.invalid(here, JsonNodeFactory.instance.nullNode(),
                        "must not update from a positive integer to nil value");
            }
            return true;
        }
        if (before != null && before.longValue() < now.longValue()) {
            problems.invalid(here, now, "must be less than or equal to previous value");
            return false;
        }
        return true;
    }

    private static void tolerations(ObjectNode updated, ObjectNode old, FieldPath path, Problems problems) {
        ArrayNode now = Tree.list(updated, "tolerations");
        for (JsonNode toleration : Tree.list(old, "tolerations")) {
            boolean kept = false;
            for (JsonNode candidate : now) {
                kept |= sameButSeconds(candidate, toleration);
            }
            if (!kept) {
                problems.forbidden(path, "existing toleration can not be modified except its tolerationSeconds");
                return;
            }
        }
    }

    private static boolean sameButSeconds(JsonNode one, JsonNode other) {
        for (String field : List.of("key", "operator", "value", "effect")) {
            if (!Tree.text(one, field).equals(Tree.text(other, field))) {
                return false;
            }
        }
        return true;
    }

    private static void gates(ArrayNode updated, ArrayNode old, FieldPath path, Problems problems) {
        for (int i = 0; i < updated.size(); i++) {
            boolean known = false;
            for (JsonNode gate : old) {
                known |= Tree.text(gate, "name").equals(Tree.text(updated.get(i), "name"));
            }
            if (!known) {
                problems.forbidden(path.index(i).field("name"),
                        "only deletion is allowed, but found new scheduling gate '"
                                + Tree.text(updated.get(i), "name") + "'");
            }
        }
    }

    private static void compare(ObjectNode one, ObjectNode other, boolean gated, Set<String> changed) {
        for (Map.Entry<String, JsonNode> field : one.properties()) {
            String name = field.getKey();
            boolean same = switch (name) {
                case "activeDeadlineSeconds", "tolerations", "schedulingGates" -> true;
                case "nodeSelector" -> gated || Tree.same(field.getValue(), other.get(name));
                case "affinity" ->
                    gated ? sameButNodeAffinity(one, other) : Tree.same(field.getValue(), other.get(name));
                case "containers", "initContainers" -> sameButImages(Tree.list(one, name), Tree.list(other, name));
                case "terminationGracePeriodSeconds" -> Tree.same(field.getValue(), other.get(name))
                        || Tree.number(one, name) + Tree.number(other, name) < 1;
                default -> Tree.same(field.getValue(), other.get(name));
            };
            if (!same) {
                changed.add(name);
            }
        }
    }

    private static boolean sameButImages(ArrayNode one, ArrayNode other) {
        for (int i = 0; i < one.size(); i++) {
            if (one.get(i) instanceof ObjectNode first && other.get(i) instanceof ObjectNode second
                    && !first.equals(second)
                    && !first.deepCopy().without("image").equals(second.deepCopy().without("image"))) {
                return false;
            }
        }
        return true;
    }

    /** Whether two pod specs have the same affinity to other pods. */
    static boolean sameButNodeAffinity(JsonNode one, JsonNode other) {
        return Stream.of("podAffinity", "podAntiAffinity")
                .allMatch(field -> Tree.same(one.path("affinity").get(field), other.path("affinity").get(field)));
    }

    /** While a pod has scheduling gates, its node selector and node affinity may only be tightened. */
    private static void narrowed(ObjectNode updated, ObjectNode old, FieldPath path, Problems problems) {
        Check.invalidIf(
                !Tree.view(updated, "nodeSelector").properties()
                        .containsAll(Tree.view(old, "nodeSelector").properties()),
                updated, "nodeSelector", path, problems,
                "only additions to spec.nodeSelector are allowed (no mutations or deletions)");
        String required = "requiredDuringSchedulingIgnoredDuringExecution";
        JsonNode before = old.at("/affinity/nodeAffinity/" + required + "/nodeSelectorTerms");
        JsonNode now = updated.at("/affinity/nodeAffinity/" + required + "/nodeSelectorTerms");
        FieldPath terms = path.field("affinity").field("nodeAffinity").field(required).field("nodeSelectorTerms");
        if (!before.isEmpty() && before.size() != now.size()) {
            problems.invalid(terms, now, "no additions/deletions to non-empty NodeSelectorTerms list are allowed");
            return;
        }
        for (int i = 0; i < before.size(); i++) {
            if (!extended(now.get(i), before.get(i), "matchExpressions")
                    || !extended(now.get(i), before.get(i), "matchFields")) {
                problems.invalid(terms.index(i), now.get(i), "only additions are allowed (no mutations or deletions)");
            }
        }
    }

    private static boolean extended(JsonNode term, JsonNode old, String list) {
        ArrayNode before = Tree.list(old, list);
        return IntStream.range(0, before.size()).allMatch(i -> before.get(i).equals(term.path(list).get(i)));
    }
}
