package dev.highlander.controlplane.apiserver.internal.rbac;

import java.util.HashSet;
import java.util.List;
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
public record Rule(Set<String> verbs, Set<String> groups, Set<String> resources, Set<String> names, Set<String> paths) {
    private static final String ALL = "*";

    /** Parses an array of rules. */
    public static List<Rule> listOf(JsonNode rules) {
        return rules.valueStream().map(Rule::of).toList();
    }

    static Rule of(JsonNode rule) {
        return new Rule(texts(rule, "verbs"), texts(rule, "apiGroups"), texts(rule, "resources"),
                texts(rule, "resourceNames"), texts(rule, "nonResourceURLs"));
    }

    private static Set<String> texts(JsonNode rule, String field) {
        Set<String> texts = new LinkedHashSet<>();
        rule.path(field).forEach(text -> texts.add(text.asText()));
        return texts;
    }

    public boolean allowsPath(String verb, String path) {
        return has(verbs, verb) && paths.stream().anyMatch(pattern -> covers(pattern, path));
    }

    /** The resource includes its subresource, as in {@code pods/log}. */
    public boolean allowsResource(String verb, String group, String resource, String name) {
        return has(verbs, verb) && has(groups, group) && isAbout(resource) && (names.isEmpty() || names.contains(name));
    }

    /** Whether the given rules together grant everything that this one does. Only a wildcard covers a wildcard. */
    public boolean isCoveredBy(List<Rule> held) {
        for (String verb : verbs) {
            List<Rule> withVerb = held.stream().filter(rule -> has(rule.verbs, verb)).toList();
            for (String path : paths) {
                if (held.stream().noneMatch(rule -> rule.allowsPath(verb, path))) {
                    return false;
                }
            }
            for (String group : groups) {
                if (!resources.stream().allMatch(resource -> areNamesCovered(withVerb, group, resource))) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean areNamesCovered(List<Rule> held, String group, String resource) {
        Set<String> covered = new HashSet<>();
        for (Rule rule : held) {
            if (has(rule.groups, group) && rule.isAbout(resource)) {
                if (rule.names.isEmpty()) {
                    return true;
                }
                covered.addAll(rule.names);
            }
        }
        return !names.isEmpty() && covered.containsAll(names);
    }

    /** Returns the rule as it appears in a role. */
    public ObjectNode document() {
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

    private boolean isAbout(String resource) {
        int slash = resource.indexOf('/');
        return has(resources, resource) || (slash >= 0 && resources.contains(ALL + resource.substring(slash)));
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
