package dev.highlander.workloads.injected.label;

import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.guard.pod.GuardRights;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.OrdinalLeases;
import dev.highlander.workloads.injected.manifest.LabelInjector;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rights of a labelled object's agents. The controller may create them and update the Roles, but may not read or delete them.
 *
 * @param podAccount from the stored owner's template, and never from a pod, whose owner reference can be forged
 */
record LabelRights(String namespace, GuardSettings settings, int ordinals, String podAccount) {
    private static final Logger log = LoggerFactory.getLogger(LabelRights.class);
    /** After a move from {@code inject}, the Role of the plain name still belongs to the user's release. */
    private static final String SUFFIX = ":label";

    /** Ordinals that are being scaled away renew until their pods have stopped. */
    static LabelRights of(ManifestObject owner, List<Pod> pods, String agentImage) {
        return new LabelRights(owner.namespace(), new LabelInjector(owner).settings(agentImage),
                OrdinalLeases.withReserve(Math.max(owner.ordinals(), OrdinalLeases.usedBy(pods))),
                GuardRights.accountOf(owner.podSpec()));
    }

    /** The objects without which no agent works. */
    List<HasMetadata> required() {
        List<HasMetadata> rights = GuardRights.of(settings, ordinals, false, metadata()).stream()
                .filter(object -> !(object instanceof Secret)).toList();
        for (HasMetadata object : rights) {
            if (object instanceof Role || object instanceof RoleBinding) {
                object.getMetadata().setName(settings.name() + SUFFIX);
            }
            if (object instanceof RoleBinding binding) {
                binding.getRoleRef().setName(settings.name() + SUFFIX);
            }
        }
        return rights;
    }

    /**
     * Creates what is missing, and returns the first rejection. A full quota also rejects an object that exists, so the others are still written.
     *
     * @param owners that of new objects, then those that an existing Role may have
     */
    Optional<String> write(ApiWriter api, List<OwnerReference> owners) {
        List<String> rejections = new ArrayList<>();
        required().forEach(object -> write(api, object, owners).ifPresent(rejections::add));
        for (HasMetadata object : GuardRights.forPodTokens(settings.name(), Optional.of(podAccount), metadata())) {
            Optional<String> rejection = write(api, object, owners);
            if (rejection.isPresent()) {
                log.debug(
                        "an agent gets a token Secret, as the controller may not grant serviceaccounts/token error=\"{}\"",
                        rejection.get());
                GuardRights.of(settings, ordinals, false, metadata()).stream().filter(Secret.class::isInstance)
                        .forEach(secret -> write(api, secret, owners).ifPresent(rejections::add));
                break;
            }
        }
        return rejections.stream().findFirst();
    }

    /** Where the API server enforces rights on owner references, an update must name those that the Role has. A restored or freed one has none. */
    private static Optional<String> write(ApiWriter api, HasMetadata object, List<OwnerReference> owners) {
        object.getMetadata().setOwnerReferences(List.of(owners.getFirst()));
        Optional<String> rejection = rejectionOf(() -> api.createIfAbsent(object, object instanceof Role));
        if (rejection.isEmpty() || !(object instanceof Role)) {
            return rejection;
        }
        for (List<OwnerReference> present : Stream
                .concat(owners.stream().map(List::of), Stream.of(List.<OwnerReference>of())).toList()) {
            object.getMetadata().setOwnerReferences(present);
            if (rejectionOf(() -> api.overwrite(object)).isEmpty()) {
                return Optional.empty();
            }
        }
        return rejection;
    }

    private static Optional<String> rejectionOf(Runnable request) {
        try {
            request.run();
            return Optional.empty();
        } catch (KubernetesClientException e) {
            if (!Set.of(400, 403, 404, 422).contains(e.getCode())) {
                throw e;
            }
            return Optional.of(ApiErrors.message(e));
        }
    }

    private ObjectMeta metadata() {
        return new ObjectMetaBuilder().withNamespace(namespace).build();
    }
}
