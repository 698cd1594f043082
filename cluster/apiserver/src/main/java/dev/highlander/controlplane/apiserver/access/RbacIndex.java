package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.selector.LabelMatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** An immutable snapshot of all RBAC roles and bindings, indexed by subject. */
final class RbacIndex {
    static final String GROUP = "rbac.authorization.k8s.io";

    /** Grants by {@code User name} and {@code Group name}. */
    private final Map<String, List<Grant>> grants = new HashMap<>();

    /**
     * The rules that a binding grants to one subject.
     *
     * @param namespace where they apply; empty for cluster-wide
     * @param reason the authorization reason, in Kubernetes' wording
     */
    record Grant(String namespace, List<Rule> rules, String reason) {
        boolean holdsIn(String place) {
            return namespace.isEmpty() || namespace.equals(place);
        }
    }

    /**
     * A Role, parsed once for each of its versions.
     *
     * @param id as in {@link Binding#role}
     */
    record Role(String id, List<Rule> rules) {
        static Role of(ObjectNode role) {
            return new Role("Role " + namespace(role) + "/" + name(role), RbacIndex.rules(role, List.of()));
        }
    }

    /**
     * A RoleBinding or ClusterRoleBinding, parsed once for each of its versions.
     *
     * @param namespace empty for a ClusterRoleBinding
     * @param role {@code ClusterRole name} or {@code Role namespace/name}
     * @param reasons by subject, see {@link Grant#reason}
     */
    record Binding(String namespace, String name, String role, Map<String, String> reasons) {
        static Binding of(ObjectNode binding) {
            String namespace = RbacIndex.namespace(binding);
            String name = RbacIndex.name(binding);
            String kind = binding.at("/roleRef/kind").asText();
            String role = binding.at("/roleRef/name").asText();
            String what = (namespace.isEmpty()
                    ? "ClusterRoleBinding \"" + name
                    : "RoleBinding \"" + name + "/" + namespace) + "\" of " + kind + " \"" + role + "\" to ";
            Map<String, String> reasons = new HashMap<>();
            for (JsonNode subject : binding.path("subjects")) {
                String who = subject.path("name").asText();
                String in = subject.path("namespace").asText(namespace);
                boolean account = subject.path("kind").asText().equals("ServiceAccount");
                String key = account
                        ? "User system:serviceaccount:" + in + ":" + who
                        : subject.path("kind").asText() + " " + who;
                String whom = subject.path("kind").asText() + " \"" + who + (account ? "/" + in : "") + "\"";
                reasons.putIfAbsent(key, "RBAC: allowed by " + what + whom);
            }
            return new Binding(namespace, name,
                    kind.equals("Role") ? "Role " + namespace + "/" + role : kind + " " + role, Map.copyOf(reasons));
        }
    }

    /** The lists may have any order. A binding to a role that does not exist gives nothing. */
    RbacIndex(List<ObjectNode> clusterRoles, List<Role> roles, List<Binding> clusterBindings, List<Binding> bindings) {
        List<ObjectNode> sorted = clusterRoles.stream().sorted(Comparator.comparing(RbacIndex::name)).toList();
        Map<String, List<Rule>> known = new HashMap<>();
        sorted.forEach(role -> known.put("ClusterRole " + name(role), rules(role, sorted)));
        roles.forEach(role -> known.put(role.id, role.rules));
        Stream.concat(clusterBindings.stream(), bindings.stream())
                .sorted(Comparator.comparing(Binding::namespace).thenComparing(Binding::name))
                .forEach(binding -> bind(binding, known));
    }

    private void bind(Binding binding, Map<String, List<Rule>> known) {
        List<Rule> rules = known.get(binding.role);
        if (rules != null) {
            binding.reasons.forEach((subject, reason) -> grants.computeIfAbsent(subject, _ -> new ArrayList<>())
                    .add(new Grant(binding.namespace, rules, reason)));
        }
    }

    /** Returns a role's rules, including those that its {@code aggregationRule} selects. */
    private static List<Rule> rules(ObjectNode role, List<ObjectNode> all) {
        Set<Rule> rules = new LinkedHashSet<>();
        gather(role, all, new HashSet<>(), rules);
        return List.copyOf(rules);
    }

    /** Aggregation can be cyclic, so each role is visited once. */
    private static void gather(ObjectNode role, List<ObjectNode> all, Set<String> visited, Set<Rule> rules) {
        if (!visited.add(name(role))) {
            return;
        }
        role.path("rules").forEach(rule -> rules.add(Rule.of(rule)));
        for (JsonNode selector : role.path("aggregationRule").path("clusterRoleSelectors")) {
            for (ObjectNode other : all) {
                if (LabelMatch.matches(selector, labels(other))) {
                    gather(other, all, visited, rules);
                }
            }
        }
    }

    /** Returns a user's cluster-wide grants and those in the namespace. */
    List<Grant> of(User user, String namespace) {
        List<Grant> found = new ArrayList<>();
        add(found, "User " + user.name(), namespace);
        user.groups().forEach(group -> add(found, "Group " + group, namespace));
        return found;
    }

    private void add(List<Grant> found, String subject, String namespace) {
        for (Grant grant : grants.getOrDefault(subject, List.of())) {
            if (grant.holdsIn(namespace)) {
                found.add(grant);
            }
        }
    }

    private static String name(ObjectNode object) {
        return object.path("metadata").path("name").asText();
    }

    private static ObjectNode labels(ObjectNode object) {
        return object.path("metadata").path("labels") instanceof ObjectNode labels ? labels : Json.object();
    }

    private static String namespace(ObjectNode object) {
        return object.path("metadata").path("namespace").asText();
    }
}
