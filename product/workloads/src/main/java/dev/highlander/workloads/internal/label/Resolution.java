package dev.highlander.workloads.internal.label;

import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.internal.inject.LabelInjector;
import dev.highlander.workloads.internal.inject.ManifestObject;
import dev.highlander.workloads.render.PodTemplates;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What the pods of one template need beyond that template. It is stored, so that a replacement pod runs what the lost one ran, without a registry.
 *
 * <p>It holds no option, because anybody who reaches the webhook can have a template resolved. Options are read from the stored owner.
 *
 * @param template see {@link #hashOf}
 * @param architectures those of the agent's image; any if empty
 * @param images by their names in the template
 * @param applied whether the leader has seen the template in the stored owner; another webhook may still reject what ours has admitted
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

    Resolution asApplied() {
        return new Resolution(template, agentImage, architectures, images, true);
    }

    /** Guards a pod in place, and returns the warnings. */
    List<String> guard(Pod pod, LabelInjector injector, List<ManifestObject> siblings) {
        return injector.guard(pod, agentImage, architectures, images, siblings);
    }
}
