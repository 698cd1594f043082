package dev.highlander.workloads.guard;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The objects that let an agent reach its Lease. The agent has an account of its own, whose token only its container mounts, so that the pod keeps the
 * account it had and the program gets no right to the Lease.
 */
public final class GuardRights {
    private GuardRights() {}

    /** The names of the Leases; one, or one for each of so many ordinals. */
    public static List<String> leases(GuardSettings settings, int ordinals) {
        return settings.perOrdinal()
                ? IntStream.range(0, Math.max(1, ordinals)).mapToObj(ordinal -> settings.name() + "." + ordinal)
                        .toList()
                : List.of(settings.name());
    }

    /**
     * A ServiceAccount, its token, a Role and its binding, in the order in which they are to be created.
     *
     * @param common the namespace, labels and owners of all four
     */
    public static List<HasMetadata> of(GuardSettings settings, int ordinals, ObjectMeta common) {
        ObjectMeta metadata = new ObjectMetaBuilder(common).withName(settings.name()).build();
        return List.of(
                new ServiceAccountBuilder().withMetadata(metadata).withAutomountServiceAccountToken(false).build(),
                new SecretBuilder().withMetadata(metadata).editMetadata()
                        .addToAnnotations("kubernetes.io/service-account.name", settings.name()).endMetadata()
                        .withType("kubernetes.io/service-account-token").build(),
                new RoleBuilder().withMetadata(metadata)
                        .addNewRule().withApiGroups("coordination.k8s.io").withResources("leases")
                        .withResourceNames(leases(settings, ordinals))
                        .withVerbs("get", "watch", "create", "update", "patch").endRule()
                        // Pods have generated names. The agent reads its own, and moves the holder's label.
                        .addNewRule().withApiGroups("").withResources("pods")
                        .withVerbs(settings.readyStandbys() ? List.of("get", "patch") : List.of("get")).endRule()
                        .build(),
                new RoleBindingBuilder().withMetadata(metadata)
                        .withNewRoleRef("rbac.authorization.k8s.io", "Role", settings.name())
                        .addNewSubject().withKind("ServiceAccount").withName(settings.name())
                        .withNamespace(common.getNamespace()).endSubject().build());
    }
}
