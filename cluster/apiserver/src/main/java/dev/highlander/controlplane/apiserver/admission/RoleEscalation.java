package dev.highlander.controlplane.apiserver.admission;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Attributes;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Prevents RBAC privilege escalation. To write a role, a user needs all of its permissions or the {@code escalate}
 * verb. To bind a role, a user needs all of its permissions or the {@code bind} verb.
 */
public final class RoleEscalation implements AdmissionStep {
    private static final String GROUP = "rbac.authorization.k8s.io";

    private final Authorizer authorizer;

    public RoleEscalation(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode object = request.object();
        if (object == null || !request.kind().group().equals(GROUP) || !request.subresource().isEmpty()) {
            return;
        }
        switch (request.kind().plural()) {
            case "roles", "clusterroles" -> {
                JsonNode old = requireNonNullElse(request.old(), Json.object());
                if (!object.path("rules").equals(old.path("rules"))) {
                    require(request, "escalate", request.kind().plural(), request.name(), object.path("rules"));
                }
                // An aggregation rule can select any role, also one that is created later.
                if (object.has("aggregationRule")
                        && !object.path("aggregationRule").equals(old.path("aggregationRule"))) {
                    require(request, "escalate", request.kind().plural(), request.name(), everything());
                }
            }
            case "rolebindings", "clusterrolebindings" -> requireRole(request, object.path("roleRef"), cluster);
            default -> {
            }
        }
    }

    private void requireRole(AdmissionRequest request, JsonNode reference, ClusterReader cluster) {
        String plural = reference.path("kind").asText().equals("Role") ? "roles" : "clusterroles";
        String name = reference.path("name").asText();
        ObjectNode role = cluster.get(plural + "." + GROUP, plural.equals("roles") ? request.namespace() : "", name);
        if (role == null) {
            // The role could be created later with any rules, so require `bind` on it or full access.
            require(request, "bind", plural, name, everything());
        } else {
            require(request, "bind", plural, name, role.path("rules"));
        }
    }

    private void require(AdmissionRequest request, String verb, String plural, String role, JsonNode rules) {
        User user = request.user();
        if (authorizer.authorize(user, new Attributes(verb, GROUP, plural, "", request.namespace(), role, ""))
                .allowed()) {
            return;
        }
        List<String> missing = new ArrayList<>();
        for (JsonNode rule : rules) {
            if (!holds(user, request.namespace(), rule)) {
                missing.add(rule.toString());
            }
        }
        if (!missing.isEmpty()) {
            throw ApiStatus.forbidden(GROUP, request.kind().plural(), request.name(), "user \"" + user.name()
                    + "\" (groups=" + user.groups()
                    + ") is attempting to grant RBAC permissions not currently held:\n" + String.join("\n", missing));
        }
    }

    private boolean holds(User user, String namespace, JsonNode rule) {
        for (JsonNode verb : rule.path("verbs")) {
            for (JsonNode path : rule.path("nonResourceURLs")) {
                if (!may(user, new Attributes(verb.asText(), "", "", "", "", "", path.asText()))) {
                    return false;
                }
            }
            for (JsonNode group : rule.path("apiGroups")) {
                for (JsonNode resource : rule.path("resources")) {
                    if (!holds(user, namespace, verb.asText(), group.asText(), resource.asText(),
                            rule.path("resourceNames"))) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private boolean holds(User user, String namespace, String verb, String group, String resource, JsonNode names) {
        int slash = resource.indexOf('/');
        String plural = slash < 0 ? resource : resource.substring(0, slash);
        String subresource = slash < 0 ? "" : resource.substring(slash + 1);
        if (names.isEmpty()) {
            return may(user, new Attributes(verb, group, plural, subresource, namespace, "", ""));
        }
        for (JsonNode name : names) {
            if (!may(user, new Attributes(verb, group, plural, subresource, namespace, name.asText(), ""))) {
                return false;
            }
        }
        return true;
    }

    private boolean may(User user, Attributes attributes) {
        return authorizer.authorize(user, attributes).allowed();
    }

    private static JsonNode everything() {
        ArrayNode rules = Json.object().putArray("rules");
        ObjectNode all = rules.addObject();
        all.putArray("verbs").add("*");
        all.putArray("apiGroups").add("*");
        all.putArray("resources").add("*");
        return rules;
    }
}
