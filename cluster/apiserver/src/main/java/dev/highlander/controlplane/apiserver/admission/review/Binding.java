package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.selector.LabelMatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code ValidatingAdmissionPolicyBinding}.
 *
 * @param name its name
 * @param policy the policy's name
 * @param criteria its {@code matchResources}
 * @param params its {@code paramRef}, or null
 * @param actions its {@code validationActions}: {@code Deny}, {@code Warn} or {@code Audit}
 */
record Binding(String name, String policy, MatchCriteria criteria, @Nullable JsonNode params, List<String> actions) {
    static Binding read(ObjectNode binding) {
        JsonNode spec = binding.path("spec");
        return new Binding(binding.path("metadata").path("name").asText(), spec.path("policyName").asText(),
                MatchCriteria.ofPolicy(spec.path("matchResources")),
                spec.path("paramRef").isObject() ? spec.path("paramRef") : null,
                spec.path("validationActions").valueStream().map(JsonNode::asText).toList());
    }

    /** The binding's parameters cannot be resolved. The message has Kubernetes' wording. */
    static final class MisconfiguredException extends Exception {
        private static final long serialVersionUID = 1;

        MisconfiguredException(String message) {
            super(message);
        }
    }

    /**
     * Resolves the parameter objects, for each of which the policy is evaluated once. A single null means no
     * parameters.
     *
     * @param kind the policy's {@code paramKind}, or null
     */
    List<@Nullable ObjectNode> parameters(@Nullable JsonNode kind, VersionedRequest write, ClusterReader cluster)
            throws MisconfiguredException {
        if (kind == null || params == null) {
            return Collections.singletonList(null);
        }
        GroupVersion version = GroupVersion.parse(kind.path("apiVersion").asText());
        Kind found = write.request().registry().findByKind(version, kind.path("kind").asText());
        if (found == null) {
            throw new MisconfiguredException("failed to find resource referenced by paramKind: '" + version + ", Kind="
                    + kind.path("kind").asText() + "'");
        }
        List<@Nullable ObjectNode> all = find(params, found, namespace(params, found, write), cluster);
        if (all.isEmpty() && params.path("parameterNotFoundAction").asText().equals("Deny")) {
            throw new MisconfiguredException(
                    "no params found for policy binding with `Deny` parameterNotFoundAction");
        }
        return all;
    }

    private static String namespace(JsonNode params, Kind kind, VersionedRequest write) throws MisconfiguredException {
        String named = params.path("namespace").asText("");
        if (!kind.namespaced()) {
            if (!named.isEmpty()) {
                throw new MisconfiguredException(
                        "paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
            }
            return "";
        }
        String namespace = named.isEmpty() ? write.namespace() : named;
        if (namespace.isEmpty()) {
            throw new MisconfiguredException(
                    "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources");
        }
        return namespace;
    }

    private static List<@Nullable ObjectNode> find(JsonNode params, Kind kind, String namespace,
            ClusterReader cluster) {
        String collection = kind.storage().collection();
        String name = params.path("name").asText("");
        List<@Nullable ObjectNode> found = new ArrayList<>();
        if (!name.isEmpty()) {
            ObjectNode one = cluster.get(collection, namespace, name);
            if (one != null) {
                found.add(kind.storage().fromStorage().apply(one));
            }
        } else if (params.path("selector") instanceof ObjectNode selector) {
            for (ObjectNode candidate : cluster.list(collection, namespace)) {
                ObjectNode labels = candidate.path("metadata").path("labels") instanceof ObjectNode present
                        ? present
                        : Json.object();
                if (LabelMatch.matches(selector, labels)) {
                    found.add(kind.storage().fromStorage().apply(candidate));
                }
            }
        }
        return found;
    }
}
