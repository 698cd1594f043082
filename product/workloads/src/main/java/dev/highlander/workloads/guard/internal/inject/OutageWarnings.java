package dev.highlander.workloads.guard.internal.inject;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.workloads.guard.internal.outage.OutageEstimator;
import dev.highlander.workloads.guard.internal.outage.OutageFacts;
import dev.highlander.workloads.guard.internal.outage.OutageFacts.Candidates;
import dev.highlander.workloads.guard.internal.outage.OutageFacts.Claim;
import dev.highlander.workloads.guard.internal.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.internal.outage.OutagePart.Kind;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The large parts of the outage after a node's loss that a manifest shows. */
final class OutageWarnings {
    private OutageWarnings() {}

    /** Of a guarded object. Unguarded writers have a warning of their own. */
    static List<String> of(ManifestObject object, PodSpec pod, boolean standbys, List<ManifestObject> all) {
        if (object.is(ManifestObject.CRON_JOB)) {
            return List.of();
        }
        Pod holder = new PodBuilder().withNewMetadata()
                .withAnnotations(object.texts(object.template() + "/metadata/annotations")).endMetadata().withSpec(pod)
                .build();
        List<Claim> claims = Stream.concat(
                object.tree().at("/spec/volumeClaimTemplates").valueStream()
                        .map(template -> claim(template.at("/metadata/name").asText(), template, all)),
                pod.getVolumes().stream().flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                        .flatMap(used -> all.stream().filter(claim -> claim.is("PersistentVolumeClaim")
                                && claim.mayShareNamespace(object) && claim.name().equals(used.getClaimName())))
                        .map(claim -> claim(claim.name(), claim.tree(), all)))
                .toList();
        return OutageEstimator
                .estimate(new OutageFacts(holder, Optional.of(holder).filter(_ -> standbys), true, false, false,
                        new Controller.Unknown("the manifest does not show the controller's settings"), claims,
                        new Candidates.Unknown("the manifest shows no node")))
                .parts().stream().filter(part -> part.large() && part.kind() != Kind.REPLACEMENT)
                .map(part -> (part.delay().least().isPositive()
                        ? "a failover takes " + part.delay().text() + " longer: "
                        : "")
                        + part.explanation())
                .toList();
    }

    private static Claim claim(String name, JsonNode claim, List<ManifestObject> all) {
        List<String> modes = claim.at("/spec/accessModes").valueStream().map(JsonNode::asText).toList();
        Optional<ManifestObject> volume = all.stream().filter(other -> other.is("PersistentVolume")
                && other.tree().path("spec").isObject() && !other.name().isEmpty()
                && other.name().equals(claim.at("/spec/volumeName").asText())).findFirst();
        if (volume.isEmpty()) {
            return new Claim.Unknown(name, modes, "the manifest does not show the volume");
        }
        try {
            return new Claim.Bound(name, modes,
                    ManifestObject.JSON.convertValue(volume.get().tree(), PersistentVolume.class), true, true);
        } catch (IllegalArgumentException _) {
            return new Claim.Unknown(name, modes, volume.get() + " is not valid");
        }
    }
}
