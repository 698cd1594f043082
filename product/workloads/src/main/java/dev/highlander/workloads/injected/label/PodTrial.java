package dev.highlander.workloads.injected.label;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.GuardRules;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.placement.QuotaExcess;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.manifest.LabelInjector;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds out by dry runs whether an object's next pod would run with the guard, after all quotas, policies and other webhooks.
 *
 * @param present a pod that it would replace
 */
record PodTrial(KubernetesApi api, ManifestObject owner, Optional<Pod> present) {
    /** Bank-Vaults' wrappers, which end with {@code exec} unless a variable makes them daemons. */
    private static final Map<String, String> WRAPPERS = Map.of("vault-env", "VAULT_ENV_DAEMON", "secret-init",
            "SECRET_INIT_DAEMON");

    /** A pod as Kubernetes would make it from an object's template. It lacks the label, so that it does not come back to our webhook. */
    static Pod podOf(ManifestObject owner) {
        Map<String, String> labels = owner.podLabels();
        labels.remove(InjectedMarks.GUARD);
        PodSpecBuilder spec = new PodSpecBuilder(owner.podSpec());
        for (JsonNode claim : owner.tree().at("/spec/volumeClaimTemplates")) {
            String name = claim.at("/metadata/name").asText();
            spec.removeMatchingFromVolumes(volume -> name.equals(volume.getName())).addNewVolume().withName(name)
                    .withNewPersistentVolumeClaim(
                            name + "-" + owner.name() + "-" + owner.tree().at("/spec/ordinals/start").asInt(0), null)
                    .endVolume();
        }
        return new PodBuilder().withNewMetadata().withName("highlander-dry-run").withNamespace(owner.namespace())
                .withLabels(labels).withAnnotations(owner.texts("/spec/template/metadata/annotations")).endMetadata()
                .withSpec(spec.build()).build();
    }

    /**
     * Rejects an object whose pod works only without the guard, and returns warnings. Other rejections may pass, such as that for a ServiceAccount which is
     * applied next.
     *
     * @param pullSecrets those with which the controllers pull the agent's image
     */
    List<String> check(Pod guarded, WorkloadSettings settings, List<String> pullSecrets) throws IOException {
        KubernetesApi.Response response = dryRun(ObjectName.of(guarded), guarded);
        Optional<String> rejection = lastingRejection(response);
        if (rejection.isPresent() && lastingRejection(dryRun(ObjectName.of(guarded), podOf(owner))).isEmpty()) {
            throw owner.error(
                    "its next pod would be rejected with the two containers that the guard adds: " + rejection.get());
        }
        PodSpec admitted = (response.status() / 100 == 2
                ? ManifestObject.JSON.readValue(response.body(), Pod.class)
                : guarded).getSpec();
        OwnerRules.checkPlatform(owner, admitted, settings.guard().architectures());
        List<String> warnings = checkGates(guarded.getSpec(), admitted);
        if (!pullSecrets.isEmpty() && admitted.getImagePullSecrets().stream()
                .noneMatch(secret -> pullSecrets.contains(String.valueOf(secret.getName())))) {
            warnings.add("its pod may be unable to pull " + settings.guardImage()
                    + ", for which the controllers have the pull secret "
                    + String.join(", ", pullSecrets)
                    + "; copy that to this namespace, and add it to the pod's imagePullSecrets");
        }
        if (owner.replicas() > 1 && present.filter(pod -> !GuardedPod.isGuarded(pod.getSpec())).isPresent()) {
            quotaWarning(guarded).ifPresent(warnings::add);
        }
        return warnings;
    }

    /** Rejects an object for which the leader could not create what the agent needs. */
    void checkRights(WorkloadSettings settings, boolean hasAccount) throws IOException {
        Map<ObjectName, Object> needed = new LinkedHashMap<>();
        Stream.concat(LabelRights.of(owner, List.of(), settings.guardImage()).required().stream(),
                Stream.of(RightsOwner.blank(owner.namespace(), owner.guardName())))
                // A binding cannot be tried before its Role exists.
                .filter(object -> !(object instanceof RoleBinding) && !(hasAccount && object instanceof ServiceAccount))
                .forEach(object -> needed.put(ObjectName.of(object), object));
        LabelRecords records = new LabelRecords(api, owner);
        needed.put(records.objectName(), records.blank());
        for (Map.Entry<ObjectName, Object> object : needed.entrySet()) {
            Optional<String> rejection = rejection(dryRun(object.getKey(), object.getValue()));
            if (rejection.isPresent()) {
                throw owner.error(
                        "its guard needs the " + object.getKey() + ", which would be rejected: " + rejection.get()
                                + "; allow Highlander's controller to create it, or use `highlander inject`");
            }
        }
    }

    private List<String> checkGates(PodSpec sent, PodSpec admitted) {
        String exempt = "; exempt this pod from that webhook or policy";
        GuardRules.of(admitted).stream().findFirst().ifPresent(obstacle -> {
            throw owner.error("admission sets " + obstacle.field() + " in its pod, " + obstacle.expected() + exempt);
        });
        if (!GuardedPod.isGuarded(admitted)) {
            throw owner.error("admission removes the agent from its pod" + exempt);
        }
        List<String> warnings = new ArrayList<>();
        for (Container gated : PodContainers.all(sent).filter(PodContainers::isGated).toList()) {
            Container container = ImagePins.named(admitted, gated.getName()).orElse(gated);
            if (!PodContainers.isGated(container) || container.getCommand().isEmpty()) {
                throw owner.error("admission replaces the command of container " + gated.getName()
                        + ", which starts the guard's gate" + exempt);
            }
            String first = container.getCommand().getFirst();
            if (!first.equals(gated.getCommand().getFirst()) && !isKnownToExec(first, container)) {
                String problem = "admission puts " + first + " before the gate of container " + gated.getName()
                        + ", which must be PID 1. If that program ends with `exec`, set the annotation"
                        + " inject.highlander.plexobject.io/allow-wrapper: \"true\"; otherwise exempt this pod from that webhook";
                if (present.isPresent()) {
                    throw owner.error(problem);
                }
                warnings.add(problem);
            }
        }
        return warnings;
    }

    private boolean isKnownToExec(String wrapper, Container container) {
        String daemon = WRAPPERS.get(wrapper.substring(wrapper.lastIndexOf('/') + 1));
        boolean known = daemon != null && container.getEnv().stream()
                .noneMatch(env -> daemon.equals(env.getName()) && "true".equals(env.getValue()));
        boolean inUse = present.flatMap(pod -> ImagePins.named(pod.getSpec(), container.getName()))
                .filter(old -> PodContainers.isGated(old) && old.getCommand().contains(wrapper)).isPresent();
        return known || inUse || new LabelInjector(owner).allowsWrapper();
    }

    /** The controller may not read quotas. So it tries one pod whose agent is as large as those of all replicas together. */
    private Optional<String> quotaWarning(Pod guarded) throws IOException {
        Pod pod = new PodBuilder(guarded).build();
        ResourceRequirements agent = ImagePins.named(pod.getSpec(), GuardedPod.AGENT).orElseThrow().getResources();
        Stream.of(agent.getRequests(), agent.getLimits())
                .forEach(amounts -> amounts.replaceAll((_, amount) -> amount.multiply(owner.replicas())));
        return lastingRejection(dryRun(ObjectName.of(pod), pod)).filter(message -> message.contains("exceeded quota"))
                .map(message -> "a quota has no room for the agents of all " + owner.replicas()
                        + " replicas, so one would be stopped and not created again; raise it now: " + message);
    }

    private KubernetesApi.Response dryRun(ObjectName name, Object object) throws IOException {
        return api.send("POST", name.collection() + "?dryRun=All", ManifestObject.JSON.writeValueAsString(object));
    }

    /** The rejection of a pod, unless it ends when the present pod is gone. */
    private Optional<String> lastingRejection(KubernetesApi.Response response) throws IOException {
        return rejection(response)
                .filter(message -> present.filter(old -> QuotaExcess.endsWith(old, message)).isEmpty());
    }

    private static Optional<String> rejection(KubernetesApi.Response response) throws IOException {
        return Set.of(400, 403, 422).contains(response.status())
                ? Optional.of(ManifestObject.JSON.readTree(response.body()).path("message").asText())
                : Optional.empty();
    }
}
