package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.selector.LabelMatch;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the requests that a webhook, policy or binding applies to, and the API version in which it sees them.
 *
 * @param rules the resource rules
 * @param excluded the {@code excludeResourceRules}, which take precedence
 * @param open whether an empty rule list matches everything instead of nothing
 * @param equivalent whether the {@code matchPolicy} is {@code Equivalent}
 * @param namespaces the {@code namespaceSelector}; null for all
 * @param objects the {@code objectSelector}, which may match the old or the new object; null for all
 */
record MatchCriteria(List<ResourceRule> rules, List<ResourceRule> excluded, boolean open, boolean equivalent,
        @Nullable ObjectNode namespaces, @Nullable ObjectNode objects) {
    private static final ObjectNode NO_LABELS = Json.object();

    static MatchCriteria ofWebhook(JsonNode webhook) {
        return read(webhook, webhook.path("rules"), false);
    }

    /**
     * Parses a policy's {@code matchConstraints} or a binding's {@code matchResources}. A missing node matches
     * everything.
     */
    static MatchCriteria ofPolicy(JsonNode resources) {
        return read(resources, resources.path("resourceRules"), true);
    }

    private static MatchCriteria read(JsonNode from, JsonNode rules, boolean open) {
        return new MatchCriteria(ResourceRule.read(rules), ResourceRule.read(from.path("excludeResourceRules")), open,
                !from.path("matchPolicy").asText().equals("Exact"), selector(from.path("namespaceSelector")),
                selector(from.path("objectSelector")));
    }

    private static @Nullable ObjectNode selector(JsonNode selector) {
        boolean all = selector.path("matchLabels").isEmpty() && selector.path("matchExpressions").isEmpty();
        return all || !(selector instanceof ObjectNode found) ? null : found;
    }

    /**
     * Returns the request converted to the matching version, or null if it does not match.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 404 if the selector needs a namespace that
     *     does not exist
     */
    @Nullable
    VersionedRequest match(VersionedRequest write, ClusterReader cluster) {
        if (!selectsObject(write) || find(excluded, write) != null) {
            return null;
        }
        Kind kind = rules.isEmpty() && open ? write.request().kind() : find(rules, write);
        return kind == null || !selectsNamespace(write, cluster) ? null : write.as(kind);
    }

    /** Finds the matching version. Prefers the request's own, and then earlier rules. */
    private @Nullable Kind find(List<ResourceRule> from, VersionedRequest write) {
        Kind own = write.request().kind();
        for (ResourceRule rule : from) {
            if (rule.matches(write, own.group(), own.version())) {
                return own;
            }
        }
        if (!equivalent) {
            return null;
        }
        for (ResourceRule rule : from) {
            // Finding the equivalents goes through all kinds, and most writes are of another resource.
            if (!rule.matchesResource(write)) {
                continue;
            }
            for (Kind other : write.equivalents()) {
                if (rule.matches(write, other.group(), other.version())) {
                    return other;
                }
            }
        }
        return null;
    }

    private boolean selectsObject(VersionedRequest write) {
        return objects == null || matches(objects, write.request().object())
                || matches(objects, write.request().old());
    }

    private static boolean matches(ObjectNode selector, @Nullable ObjectNode object) {
        return object != null && LabelMatch.matches(selector, labels(object));
    }

    /** Cluster-scoped objects always match, except that a Namespace is matched by its own labels. */
    private boolean selectsNamespace(VersionedRequest write, ClusterReader cluster) {
        ObjectNode selector = namespaces;
        String name = write.namespace();
        boolean isNamespace = write.request().kind().group().isEmpty()
                && write.request().kind().plural().equals("namespaces");
        if (selector == null || (name.isEmpty() && !isNamespace)) {
            return true;
        }
        ObjectNode namespace = isNamespace && write.request().object() != null
                && write.request().subresource().isEmpty()
                        ? write.request().object()
                        : cluster.get("namespaces", "", name);
        if (namespace == null) {
            throw ApiStatus.notFound("", "namespaces", name);
        }
        return LabelMatch.matches(selector, labels(namespace));
    }

    private static ObjectNode labels(ObjectNode object) {
        return object.path("metadata").path("labels") instanceof ObjectNode labels ? labels : NO_LABELS;
    }
}
