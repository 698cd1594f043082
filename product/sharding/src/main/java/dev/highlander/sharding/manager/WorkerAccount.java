package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Workers;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.ApiKinds;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies and deletes a config's {@link WorkerRights}. Never modifies a foreign object with the same name. */
final class WorkerAccount {
    private WorkerAccount() {}

    /**
     * Creates or updates the workers' ServiceAccount and RBAC objects.
     *
     * @return a foreign object whose name clashes, if any; nothing is granted then
     */
    static Optional<HasMetadata> provide(KubernetesClient client, ShardConfig config, ShardConfigSpec spec) {
        Optional<String> named = spec.workers().flatMap(Workers::serviceAccountName);
        List<HasMetadata> rights = named.isPresent()
                ? List.of()
                : WorkerRights.of(config, spec, selection -> ApiKinds.plural(client, selection));
        // Rights of an earlier spec must be gone before the workers of this one start: its author may not have them.
        if (rights.stream().noneMatch(ClusterRole.class::isInstance)
                && !named.equals(Optional.of(config.getMetadata().getName()))) {
            removeClusterWide(client, config);
        }
        List<Runnable> writes = new ArrayList<>();
        for (HasMetadata wanted : rights) {
            HasMetadata present = client.resource(wanted).get();
            if (present == null) {
                writes.add(() -> client.resource(wanted).create());
            } else if (wanted.getMetadata().getNamespace() != null && !isOf(config, present)) {
                return Optional.of(present);
            } else if (!(wanted instanceof ServiceAccount) || !present.hasOwnerReferenceFor(config)) {
                wanted.getMetadata().setResourceVersion(present.getMetadata().getResourceVersion());
                writes.add(() -> client.resource(wanted).update());
            }
        }
        writes.forEach(Runnable::run);
        return Optional.empty();
    }

    /**
     * Deletes the ClusterRole and its binding, which cannot have a namespaced owner. Their name starts with our API
     * group, so they are not foreign.
     */
    static void removeClusterWide(KubernetesClient client, ShardConfig config) {
        String name = WorkerRights.clusterWide(config.getMetadata().getNamespace(), config.getMetadata().getName());
        client.rbac().clusterRoleBindings().withName(name).delete();
        client.rbac().clusterRoles().withName(name).delete();
    }

    /** Whether an object is this config's, or may be adopted: after a restore it has the config's label and no owner. */
    static boolean isOf(ShardConfig config, HasMetadata object) {
        return isOwnedBy(config, object) || (object.getMetadata().getOwnerReferences().isEmpty()
                && config.getMetadata().getName().equals(object.getMetadata().getLabels().get(ShardNames.CONFIG)));
    }

    /** Whether an object was made for this config, or for an earlier one of its name. */
    static boolean isOwnedBy(ShardConfig config, HasMetadata object) {
        return object.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> config.getKind().equals(owner.getKind())
                        && config.getMetadata().getName().equals(owner.getName()));
    }
}
