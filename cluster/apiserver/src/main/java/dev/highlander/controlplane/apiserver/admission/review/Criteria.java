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
 * Which writes a webhook, a policy or a binding wants to see, and in which version of the objects.
 *
 * @param rules the writes; empty for all, if {@code open}
 * @param excluded writes that are not wanted all the same
 * @param open whether no rules mean everything rather than nothing
 * @param equivalent whether a write by another version of the same objects is meant, too
 * @param namespaces selects by the labels of the object's namespace; null for all
 * @param objects selects by the labels of the object, old or new; null for all
 */
record Criteria(List<ResourceRule> rules, List<ResourceRule> excluded, boolean open, boolean equivalent,
        @Nullable ObjectNode namespaces, @Nullable ObjectNode objects) {
    private static final ObjectNode NO_LABELS = Json.object();

    /** Those of a webhook. */
    static Criteria ofWebhook(JsonNode webhook) {
        return read(webhook, webhook.path("rules"), false);
    }

    /** Those of a policy's {@code matchConstraints} or a binding's {@code matchResources}; may be missing, which matches everything. */
    static Criteria ofPolicy(JsonNode resources) {
        return read(resources, resources.path("resourceRules"), true);
    }

    private static Criteria read(JsonNode from, JsonNode rules, boolean open) {
        return new Criteria(ResourceRule.read(rules), ResourceRule.read(from.path("excludeResourceRules")), open,
                !from.path("matchPolicy").asText().equals("Exact"), selector(from.path("namespaceSelector")),
                selector(from.path("objectSelector")));
    }

    private static @Nullable ObjectNode selector(JsonNode selector) {
        boolean all = selector.path("matchLabels").isEmpty() && selector.path("matchExpressions").isEmpty();
        return all || !(selector instanceof ObjectNode found) ? null : found;
    }

    /**
     * The write in the version that is wanted, or null if it is not meant.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 404 if it depends on a namespace that is not there
     */
    @Nullable
    ReviewedWrite match(ReviewedWrite write, ClusterReader cluster) {
        if (!selectsObject(write) || find(excluded, write) != null) {
            return null;
        }
        Kind kind = rules.isEmpty() && open ? write.request().kind() : find(rules, write);
        return kind == null || !selectsNamespace(write, cluster) ? null : write.as(kind);
    }

    /** The request's own version before others, and then earlier rules before later ones. */
    private @Nullable Kind find(List<ResourceRule> from, ReviewedWrite write) {
        Kind own = write.request().kind();
        for (ResourceRule rule : from) {
            if (rule.matches(write, own.group(), own.version())) {
                return own;
            }
        }
        if (!equivalent) {
            return null;
        }
        List<Kind> others = from.isEmpty() ? List.of() : write.equivalents();
        for (ResourceRule rule : from) {
            for (Kind other : others) {
                if (rule.matches(write, other.group(), other.version())) {
                    return other;
                }
            }
        }
        return null;
    }

    private boolean selectsObject(ReviewedWrite write) {
        return objects == null || matches(objects, write.request().object())
                || matches(objects, write.request().old());
    }

    private static boolean matches(ObjectNode selector, @Nullable ObjectNode object) {
        return object != null && LabelMatch.matches(selector, labels(object));
    }

    /** What is in no namespace is always selected, but a namespace is selected by its own labels. */
    private boolean selectsNamespace(ReviewedWrite write, ClusterReader cluster) {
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
