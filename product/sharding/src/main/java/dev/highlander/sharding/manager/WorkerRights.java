package dev.highlander.sharding.manager;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.resources.shard.ShardConfigSpec.Selection;
import dev.highlander.resources.shard.ShardNames;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.PolicyRuleBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds the minimal RBAC objects for a config's workers: they may report on their shards and read the objects that
 * they process. Pure.
 *
 * <p>If a processor needs further permissions, its author must name an account that has them in
 * {@code workers.serviceAccountName}.
 */
final class WorkerRights {
    private static final String ROLES = "rbac.authorization.k8s.io";

    private static final String[] MAKE = {"get", "list", "watch", "create", "update", "patch", "delete"};
    /** What a singleton controller needs for the workloads of all namespaces, as in {@code deploy/kubernetes}. */
    private static final List<PolicyRule> SINGLETONS = List.of(rule("", "pods", MAKE), rule("", "services", MAKE),
            rule("apps", "deployments", MAKE), rule("apps", "statefulsets", MAKE), rule("batch", "cronjobs", MAKE),
            rule("batch", "jobs", "list", "watch", "create", "patch", "delete"),
            rule("batch", "cronjobs/status", "patch"), rule("batch", "cronjobs/finalizers", "update"),
            rule("", "persistentvolumeclaims", "get", "patch", "delete"), rule("", "pods/log", "get"),
            rule(CustomResources.GROUP, "workloadrecords", "get", "list", "watch", "create", "update", "delete"),
            rule("", "events", "get", "list", "watch", "create", "patch"), rule("", "nodes", "get"),
            // For guarded workloads: their Leases, and an account for each agent.
            rule("coordination.k8s.io", "leases", "get", "watch", "create", "update", "patch"),
            rule("", "serviceaccounts", "create"), rule("", "secrets", "create"),
            rule(ROLES, "roles", "create", "update"), rule(ROLES, "rolebindings", "create"),
            new PolicyRuleBuilder().withApiGroups(CustomResources.GROUP).withResources(resources("", "/status"))
                    .withVerbs("get", "list", "watch", "patch").build(),
            new PolicyRuleBuilder().withApiGroups(CustomResources.GROUP).withResources(resources("/finalizers"))
                    .withVerbs("update").build());

    private WorkerRights() {}

    private static List<String> resources(String... endings) {
        return Stream.of(WorkloadKind.values())
                .flatMap(kind -> Stream.of(endings).map(ending -> kind.plural() + ending)).toList();
    }

    /** Returns the name of the ClusterRole and ClusterRoleBinding. */
    static String clusterWide(String namespace, String config) {
        return ShardNames.GROUP + ":" + namespace + ":" + config;
    }

    /**
     * Returns a ServiceAccount, its roles and their bindings.
     *
     * @param plural looks up a kind's resource name; empty if the API server does not serve it
     */
    static List<HasMetadata> of(ShardConfig config, ShardConfigSpec spec,
            Function<Selection, Optional<String>> plural) {
        String name = config.getMetadata().getName();
        String namespace = config.getMetadata().getNamespace();
        List<PolicyRule> own = new ArrayList<>(List.of(rule(ShardNames.GROUP, "shardconfigs", "get"),
                rule(ShardNames.GROUP, "shardinstances", "get", "list", "watch", "create"),
                rule(ShardNames.GROUP, "shardinstances/status", "update")));
        if (!spec.sharded().isEmpty()) {
            // For transferring state when slots move.
            own.add(rule("", "configmaps", "list", "create", "update", "delete"));
        }
        List<PolicyRule> everywhere = new ArrayList<>();
        for (Selection selection : spec.sharded()) {
            plural.apply(selection)
                    .map(resource -> rule(group(selection.apiVersion()), resource, "get", "list", "watch"))
                    .ifPresent(selection.namespaceSelector().isPresent() ? everywhere::add : own::add);
        }
        if (spec.processor().flatMap(Processing::workloads).isPresent()) {
            own.add(rule("", "configmaps", "list", "watch"));
            everywhere.addAll(SINGLETONS);
        }
        ObjectMeta metadata = new ObjectMetaBuilder().withName(name).withNamespace(namespace)
                .withLabels(Map.of(ShardNames.CONFIG, name))
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion(config.getApiVersion())
                        .withKind(config.getKind()).withName(name).withUid(config.getMetadata().getUid()).build())
                .build();
        List<HasMetadata> objects = new ArrayList<>();
        objects.add(new ServiceAccountBuilder().withMetadata(metadata).build());
        objects.add(new RoleBuilder().withMetadata(metadata).withRules(own).build());
        objects.add(new RoleBindingBuilder().withMetadata(metadata).withNewRoleRef(ROLES, "Role", name)
                .addNewSubject("", "ServiceAccount", name, namespace).build());
        if (!everywhere.isEmpty()) {
            if (spec.sharded().stream().anyMatch(selection -> selection.namespaceSelector().isPresent())) {
                everywhere.add(rule("", "namespaces", "get", "list", "watch"));
            }
            String wide = clusterWide(namespace, name);
            objects.add(new ClusterRoleBuilder().withNewMetadata().withName(wide).endMetadata().withRules(everywhere)
                    .build());
            objects.add(new ClusterRoleBindingBuilder().withNewMetadata().withName(wide).endMetadata()
                    .withNewRoleRef(ROLES, "ClusterRole", wide).addNewSubject("", "ServiceAccount", name, namespace)
                    .build());
        }
        return objects;
    }

    private static String group(String apiVersion) {
        return apiVersion.contains("/") ? apiVersion.substring(0, apiVersion.indexOf('/')) : "";
    }

    private static PolicyRule rule(String group, String resource, String... verbs) {
        return new PolicyRuleBuilder().withApiGroups(group).withResources(resource).withVerbs(verbs).build();
    }
}
