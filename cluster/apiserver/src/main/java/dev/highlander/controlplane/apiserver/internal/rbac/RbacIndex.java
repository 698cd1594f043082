package dev.highlander.controlplane.apiserver.internal.rbac;

import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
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
public final class RbacIndex {
    public static final String GROUP = "rbac.authorization.k8s.io";

    // Separate constants, because the reader caches results per function instance.
    private static final Function<ObjectNode, ObjectNode> CLUSTER_ROLE = Function.identity();
    private static final Function<ObjectNode, Role> ROLE = Role::of;
    private static final Function<ObjectNode, Binding> CLUSTER_BINDING = Binding::of;
    private static final Function<ObjectNode, Binding> BINDING = Binding::of;

    /** Rules by {@link Binding#role}. */
    private final Map<String, List<Rule>> roles = new HashMap<>();

    /** Grants by {@code User name} and {@code Group name}. */
    private final Map<String, List<Grant>> grants = new HashMap<>();

    /**
     * The rules that a binding grants to one subject.
     *
     * @param namespace where they apply; empty for cluster-wide
     * @param reason the authorization reason, in Kubernetes' wording
     */
    public record Grant(String namespace, List<Rule> rules, String reason) {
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

    /** Reads the current roles and bindings. A binding to a role that does not exist gives nothing. */
    public RbacIndex(ClusterReader cluster) {
        List<ObjectNode> sorted = cluster.summaries("clusterroles." + GROUP, CLUSTER_ROLE).stream()
                .sorted(Comparator.comparing(RbacIndex::name)).toList();
        sorted.forEach(role -> roles.put("ClusterRole " + name(role), rules(role, sorted)));
        cluster.summaries("roles." + GROUP, ROLE).forEach(role -> roles.put(role.id, role.rules));
        Stream.concat(cluster.summaries("clusterrolebindings." + GROUP, CLUSTER_BINDING).stream(),
                cluster.summaries("rolebindings." + GROUP, BINDING).stream())
                .sorted(Comparator.comparing(Binding::namespace).thenComparing(Binding::name))
                .forEach(this::bind);
    }

    private void bind(Binding binding) {
        List<Rule> rules = roles.get(binding.role);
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

    /** The rules that a binding would grant, aggregated ones included; null if its role does not exist. */
    public @Nullable List<Rule> grantedBy(ObjectNode binding) {
        return roles.get(Binding.of(binding).role);
    }

    /** The rules that a user holds in a namespace, cluster-wide ones included. */
    public List<Rule> heldBy(User user, String namespace) {
        return of(user, namespace).stream().flatMap(grant -> grant.rules.stream()).distinct().toList();
    }

    /** Returns a user's cluster-wide grants and those in the namespace. */
    public List<Grant> of(User user, String namespace) {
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
