package dev.highlander.controlplane.apiserver.admission;

import dev.highlander.controlplane.apiserver.internal.rbac.RbacIndex;
import java.util.Set;
import dev.highlander.controlplane.apiserver.internal.rbac.Rule;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Attributes;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.List;

/**
 * Prevents RBAC privilege escalation. To write a role, a user needs all of its permissions or the {@code escalate}
 * verb. To bind a role, a user needs all of its permissions or the {@code bind} verb.
 */
public final class RoleEscalation implements AdmissionStep {
    private static final String GROUP = RbacIndex.GROUP;
    private static final Set<String> ALL = Set.of("*");
    private static final List<Rule> EVERYTHING = List.of(new Rule(ALL, ALL, ALL, Set.of(), Set.of()),
            new Rule(ALL, Set.of(), Set.of(), Set.of(), ALL));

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
        ObjectNode old = request.old();
        // The garbage collector must be able to update roles that it does not hold.
        if (old != null && withoutCollectorFields(object).equals(withoutCollectorFields(old))) {
            return;
        }
        switch (request.kind().plural()) {
            case "roles", "clusterroles" -> checkRole(request, object, cluster);
            case "rolebindings", "clusterrolebindings" -> checkBinding(request, object, cluster);
            default -> {
            }
        }
    }

    private static ObjectNode withoutCollectorFields(ObjectNode object) {
        ObjectNode copy = object.deepCopy();
        copy.withObject("/metadata").remove(List.of("finalizers", "ownerReferences", "managedFields"));
        return copy;
    }

    /** Unchanged rules are checked too, because a label can aggregate them into another role. */
    private void checkRole(AdmissionRequest request, ObjectNode role, ClusterReader cluster) {
        if (may(request, "escalate", request.kind().plural(), request.namedInUrl() ? request.name() : "")) {
            return;
        }
        // An aggregation rule can select any role, also one that is created later.
        boolean aggregates = role.has("aggregationRule")
                || (request.old() != null && request.old().has("aggregationRule"));
        requireHeld(request, aggregates ? EVERYTHING : Rule.listOf(role.path("rules")), new RbacIndex(cluster));
    }

    private void checkBinding(AdmissionRequest request, ObjectNode binding, ClusterReader cluster) {
        String plural = binding.at("/roleRef/kind").asText().equals("Role") ? "roles" : "clusterroles";
        String role = binding.at("/roleRef/name").asText();
        if (may(request, "bind", plural, role)) {
            return;
        }
        RbacIndex index = new RbacIndex(cluster);
        List<Rule> granted = index.grantedBy(binding);
        if (granted == null) {
            throw ApiStatus.notFound(GROUP, plural, role);
        }
        requireHeld(request, granted, index);
    }

    private boolean may(AdmissionRequest request, String verb, String plural, String role) {
        return authorizer
                .authorize(request.user(), new Attributes(verb, GROUP, plural, "", request.namespace(), role, ""))
                .allowed();
    }

    /** Only roles count: a node cannot pass on what the node authorizer gives it. */
    private static void requireHeld(AdmissionRequest request, List<Rule> granted, RbacIndex index) {
        User user = request.user();
        List<Rule> held = index.heldBy(user, request.namespace());
        List<String> missing = granted.stream().filter(rule -> !rule.isCoveredBy(held))
                .map(rule -> rule.document().toString()).toList();
        if (!missing.isEmpty()) {
            throw ApiStatus.forbidden(GROUP, request.kind().plural(), request.name(), "user \"" + user.name()
                    + "\" (groups=" + user.groups()
                    + ") is attempting to grant RBAC permissions not currently held:\n" + String.join("\n", missing));
        }
    }
}
