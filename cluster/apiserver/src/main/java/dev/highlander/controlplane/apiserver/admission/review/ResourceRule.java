package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * One rule of a webhook or policy: which writes it is about. In each list a star stands for all.
 *
 * @param operations for example {@code CREATE}
 * @param groups groups of the API
 * @param versions their versions
 * @param resources {@code pods}, {@code pods/status}, {@code pods/*}, {@code *}{@code /scale}; a star alone stands for no subresource
 * @param scope {@code Namespaced}, {@code Cluster} or a star
 * @param names names of objects; empty for all
 */
record ResourceRule(List<String> operations, List<String> groups, List<String> versions, List<String> resources,
        String scope, List<String> names) {
    private static final String ALL = "*";

    static List<ResourceRule> read(JsonNode rules) {
        List<ResourceRule> read = new ArrayList<>(rules.size());
        for (JsonNode rule : rules) {
            read.add(new ResourceRule(texts(rule, "operations"), texts(rule, "apiGroups"), texts(rule, "apiVersions"),
                    texts(rule, "resources"), rule.path("scope").asText(ALL), texts(rule, "resourceNames")));
        }
        return List.copyOf(read);
    }

    private static List<String> texts(JsonNode rule, String field) {
        return rule.path(field).valueStream().map(JsonNode::asText).toList();
    }

    /** Whether a write is meant, if it were one of this group and version. */
    boolean matches(ReviewedWrite write, String group, String version) {
        return holds(operations, write.operation()) && holds(groups, group) && holds(versions, version)
                && isResource(write.request().kind().plural(), write.request().subresource()) && isInScope(write)
                && (names.isEmpty() || names.contains(write.request().name()));
    }

    private static boolean holds(List<String> list, String wanted) {
        return list.contains(wanted) || list.contains(ALL);
    }

    private boolean isResource(String plural, String subresource) {
        for (String resource : resources) {
            int slash = resource.indexOf('/');
            String object = slash < 0 ? resource : resource.substring(0, slash);
            String part = slash < 0 ? "" : resource.substring(slash + 1);
            if ((object.equals(ALL) || object.equals(plural)) && (part.equals(ALL) || part.equals(subresource))) {
                return true;
            }
        }
        return false;
    }

    private boolean isInScope(ReviewedWrite write) {
        return switch (scope) {
            case "Namespaced" -> write.request().kind().namespaced();
            case "Cluster" -> !write.request().kind().namespaced();
            default -> true;
        };
    }
}
