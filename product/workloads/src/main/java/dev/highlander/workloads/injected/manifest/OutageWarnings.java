package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.highlander.workloads.guard.outage.OutageEstimator;
import dev.highlander.workloads.guard.outage.OutageFacts;
import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.outage.OutagePart.Kind;
import dev.highlander.workloads.guard.pod.GuardShape;
import dev.highlander.workloads.guard.storage.LateWrites;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.PodVolume;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The large parts of the outage after a node's loss that a manifest shows. */
final class OutageWarnings {
    private OutageWarnings() {}

    /** Unguarded writers have a warning of their own. */
    static List<String> of(ManifestObject object, PodSpec pod, GuardShape shape, Controller controller,
            List<ManifestObject> all) {
        PodStorage storage = controller.classifier().classify(volumes(object, pod, all));
        Pod holder = new PodBuilder().withNewMetadata()
                .withAnnotations(object.texts(object.template() + "/metadata/annotations")).endMetadata().withSpec(pod)
                .build();
        Optional<Pod> standby = shape.standbys() > 0 ? Optional.of(holder) : Optional.empty();
        OutageFacts facts = OutageFacts.ofManifest(holder, standby, controller, storage);

        List<String> warnings = new ArrayList<>();
        for (var part : OutageEstimator.estimate(facts).parts()) {
            if (part.large() && matters(part.kind(), object, storage)) {
                String delay = part.delay().least().isPositive()
                        ? "a failover takes " + part.delay().text() + " longer: "
                        : "";
                warnings.add(delay + part.explanation());
            }
        }
        if (shape.keepsOldPod() && shape.standbys() == 0 && storage.isUnfenced()) {
            warnings.add("an update keeps the old pod. If a node is lost meanwhile, the other pod takes over even on an"
                    + " unfenced volume; set `strategy: {type: Recreate}`, or "
                    + LateWrites.howToAccept(storage.unfenced()));
        }
        return warnings;
    }

    private static boolean matters(Kind kind, ManifestObject object, PodStorage storage) {
        if (object.is(ManifestObject.CRON_JOB)) {
            // Nobody waits for a cron job to be ready, but a run that is left on a lost node keeps the next from starting.
            return kind == Kind.VOLUME && storage.isUnfenced();
        }
        return kind != Kind.REPLACEMENT;
    }

    /** The pod's volumes, with those of a StatefulSet's claim templates, as far as the manifest shows them. */
    private static List<PodVolume> volumes(ManifestObject object, PodSpec pod, List<ManifestObject> all) {
        Map<String, JsonNode> claims = new HashMap<>();
        all.stream().filter(other -> other.is("PersistentVolumeClaim") && other.mayShareNamespace(object))
                .forEach(claim -> claims.put(claim.name(), claim.tree()));
        PodSpecBuilder complete = new PodSpecBuilder(pod);
        for (JsonNode template : object.tree().at("/spec/volumeClaimTemplates")) {
            String name = template.at("/metadata/name").asText();
            claims.put(name, claims.getOrDefault(RelatedObjects.claimName(object, template), template));
            complete.removeMatchingFromVolumes(volume -> name.equals(volume.getName())).addNewVolume().withName(name)
                    .withNewPersistentVolumeClaim(name, false).endVolume();
        }
        return PodVolume.of(complete.build()).stream()
                .map(volume -> volume.claim()
                        .map(claim -> bind(volume, claims.getOrDefault(claim, MissingNode.getInstance()), all))
                        .orElse(volume))
                .map(volume -> volume.acceptedIfIn(LateWrites.namedIn(object.tree()))
                        .acceptedIfIn(LateWrites.namedIn(object.tree().at(object.template()))))
                .toList();
    }

    private static PodVolume bind(PodVolume unbound, JsonNode claim, List<ManifestObject> all) {
        PodVolume volume = unbound.acceptedByClaim(LateWrites.namedIn(claim));
        Optional<ManifestObject> bound = all.stream().filter(other -> other.is("PersistentVolume")
                && other.tree().path("spec").isObject() && !other.name().isEmpty()
                && other.name().equals(claim.at("/spec/volumeName").asText())).findFirst();
        if (bound.isEmpty()) {
            return volume.unknownBecause("its PersistentVolume is not known");
        }
        try {
            return volume.boundTo(ManifestObject.JSON.convertValue(bound.get().tree(), PersistentVolume.class));
        } catch (IllegalArgumentException _) {
            return volume.unknownBecause(bound.get() + " is not valid");
        }
    }
}
