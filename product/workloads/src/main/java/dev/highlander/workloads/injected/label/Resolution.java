package dev.highlander.workloads.injected.label;

import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The images of one template, as 0.5.0's controllers read them too. It holds no option: those are read from the stored owner.
 *
 * @param template see {@link #hashOf}
 * @param agentImage only for those controllers, as are the architectures
 * @param images by their names in the template
 * @param applied false if the webhook of such a controller has stored it, and no leader has seen its template yet
 */
record Resolution(String template, String agentImage, List<String> architectures, Map<String, ImageConfig> images,
        boolean applied) {
    Resolution {
        Objects.requireNonNull(template, "template");
        Objects.requireNonNull(agentImage, "agentImage");
        architectures = List.copyOf(architectures);
        images = Map.copyOf(images);
    }

    /** The same for an owner's template and for the copy in its ReplicaSet or ControllerRevision. */
    static String hashOf(ManifestObject owner) {
        Map<String, String> labels = owner.podLabels();
        labels.remove(Owners.TEMPLATE_HASH);
        return PodTemplates.fingerprint(new Pod("v1", "Pod", new ObjectMetaBuilder().withLabels(labels)
                .withAnnotations(owner.texts("/spec/template/metadata/annotations")).build(), owner.podSpec(), null));
    }

    /** The same with these configurations for the images that it has. */
    Resolution with(Map<String, ImageConfig> pins) {
        Map<String, ImageConfig> next = new HashMap<>(images);
        next.replaceAll(pins::getOrDefault);
        return new Resolution(template, agentImage, architectures, next, applied);
    }
}
