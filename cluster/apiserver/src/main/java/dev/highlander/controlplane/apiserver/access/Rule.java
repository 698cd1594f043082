package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * An RBAC {@code PolicyRule}.
 *
 * @param verbs the verbs, or {@code *}
 * @param groups the API groups, or {@code *}; the core group is empty
 * @param resources {@code resource}, {@code resource/subresource}, {@code *}, or a wildcard such as
 *     {@code *}{@code /scale}
 * @param names the resource names; empty for all
 * @param paths the non-resource URLs, which may end with {@code *}
 */
record Rule(Set<String> verbs, Set<String> groups, Set<String> resources, Set<String> names, Set<String> paths) {
    private static final String ALL = "*";

    static Rule of(JsonNode rule) {
        return new Rule(texts(rule, "verbs"), texts(rule, "apiGroups"), texts(rule, "resources"),
                texts(rule, "resourceNames"), texts(rule, "nonResourceURLs"));
    }

    private static Set<String> texts(JsonNode rule, String field) {
        Set<String> texts = new LinkedHashSet<>();
        rule.path(field).forEach(text -> texts.add(text.asText()));
        return texts;
    }

    boolean allows(Attributes asked) {
        if (!has(verbs, asked.verb())) {
            return false;
        }
        if (asked.resource().isEmpty()) {
            return paths.stream().anyMatch(path -> covers(path, asked.path()));
        }
        return has(groups, asked.group()) && isAbout(asked.resource(), asked.subresource())
                && (names.isEmpty() || names.contains(asked.name()));
    }

    /** Returns the rule as it appears in a {@code SelfSubjectRulesReview}. */
    ObjectNode document() {
        ObjectNode document = Json.object();
        put(document, "verbs", verbs);
        put(document, "apiGroups", groups);
        put(document, "resources", resources);
        put(document, "resourceNames", names);
        put(document, "nonResourceURLs", paths);
        return document;
    }

    private static void put(ObjectNode document, String field, Set<String> values) {
        if (!values.isEmpty()) {
            ArrayNode array = document.putArray(field);
            values.forEach(array::add);
        }
    }

    private boolean isAbout(String resource, String subresource) {
        if (resources.contains(ALL)) {
            return true;
        }
        return subresource.isEmpty()
                ? resources.contains(resource)
                : resources.contains(resource + "/" + subresource) || resources.contains(ALL + "/" + subresource);
    }

    private static boolean has(Set<String> values, String value) {
        return values.contains(value) || values.contains(ALL);
    }

    private static boolean covers(String pattern, String path) {
        return pattern.endsWith(ALL)
                ? path.startsWith(pattern.substring(0, pattern.length() - 1))
                : pattern.equals(path);
    }
}
