package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * A resource rule of a webhook or policy. {@code *} is a wildcard.
 *
 * @param operations for example {@code CREATE}
 * @param groups the API groups
 * @param versions the API versions
 * @param resources {@code pods}, {@code pods/status}, {@code pods/*} or {@code *}{@code /scale}; {@code *} alone
 *     excludes subresources
 * @param scope {@code Namespaced}, {@code Cluster} or {@code *}
 * @param names the resource names; empty for all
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

    /** Whether the rule would match the request in the given group and version. */
    boolean matches(VersionedRequest write, String group, String version) {
        return holds(groups, group) && holds(versions, version) && matchesResource(write);
    }

    /** Whether the rule matches the request, apart from its group and version. */
    boolean matchesResource(VersionedRequest write) {
        return holds(operations, write.operation())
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

    private boolean isInScope(VersionedRequest write) {
        return switch (scope) {
            case "Namespaced" -> write.request().kind().namespaced();
            case "Cluster" -> !write.request().kind().namespaced();
            default -> true;
        };
    }
}
