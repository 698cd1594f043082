package dev.highlander.workloads.internal.label;

import dev.highlander.workloads.guard.GuardRights;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.internal.apply.ApiErrors;
import dev.highlander.workloads.internal.apply.ApiWriter;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rights of a labelled object's agents.
 *
 * @param podAccount from the stored owner's template, and never from a pod, whose owner reference can be forged
 * @param record owns the rights, so that they outlast both the object and an uninstall for as long as an agent runs
 */
record LabelRights(String namespace, GuardSettings settings, int ordinals, String podAccount, OwnerReference record) {
    private static final Logger log = LoggerFactory.getLogger(LabelRights.class);
    /** After a move from {@code inject}, the Role of the plain name still belongs to the user's release. */
    private static final String SUFFIX = ":label";

    /** Creates what is missing. The controller may not read these objects. */
    void write(ApiWriter api) {
        ObjectMeta common = new ObjectMetaBuilder().withNamespace(namespace).withOwnerReferences(record).build();
        List<HasMetadata> rights = GuardRights.of(settings, ordinals, false, common);
        for (HasMetadata object : rights) {
            if (object instanceof Role || object instanceof RoleBinding) {
                object.getMetadata().setName(settings.name() + SUFFIX);
            }
            if (object instanceof RoleBinding binding) {
                binding.getRoleRef().setName(settings.name() + SUFFIX);
            }
            if (!(object instanceof Secret)) {
                api.createIfAbsent(object, object instanceof Role);
            }
        }
        try {
            GuardRights.forPodTokens(settings.name(), Optional.of(podAccount), common)
                    .forEach(object -> api.createIfAbsent(object, object instanceof Role));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
            log.debug(
                    "an agent gets a token Secret, as the controller may not grant serviceaccounts/token error=\"{}\"",
                    ApiErrors.message(e));
            rights.stream().filter(Secret.class::isInstance).forEach(secret -> api.createIfAbsent(secret, false));
        }
    }
}
