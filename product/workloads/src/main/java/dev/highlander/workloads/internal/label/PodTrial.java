package dev.highlander.workloads.internal.label;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.internal.cache.ObjectName;
import dev.highlander.workloads.internal.inject.ManifestObject;
import dev.highlander.workloads.internal.pod.InjectedMarks;
import dev.highlander.workloads.internal.provision.QuotaExcess;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds out by dry runs whether the guard would get an object's next pod rejected, as by a quota or a policy on images. */
record PodTrial(KubernetesApi api) {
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

    /** Rejects an object whose pod is admitted only without the guard. Other rejections may pass, such as that for a ServiceAccount which is applied next. */
    void check(ManifestObject owner, Pod guarded, Pod running) throws IOException {
        Optional<String> rejection = rejection(guarded, running);
        if (rejection.isPresent() && rejection(podOf(owner), running).isEmpty()) {
            throw owner.error(
                    "its next pod would be rejected with the two containers that the guard adds: " + rejection.get());
        }
    }

    private Optional<String> rejection(Pod pod, Pod running) throws IOException {
        KubernetesApi.Response response = api.send("POST", ObjectName.of(pod).collection() + "?dryRun=All",
                ManifestObject.JSON.writeValueAsString(pod));
        if (!Set.of(400, 403, 422).contains(response.status())) {
            return Optional.empty();
        }
        String message = ManifestObject.JSON.readTree(response.body()).path("message").asText();
        return QuotaExcess.endsWith(running, message) ? Optional.empty() : Optional.of(message);
    }
}
