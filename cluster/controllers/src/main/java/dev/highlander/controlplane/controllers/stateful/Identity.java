package dev.highlander.controlplane.controllers.stateful;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.PodWriter;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** What belongs to a number of a stateful set: the name of its pod, the pod's labels and host name, and its claims. */
final class Identity {
    static final String POD_NAME = "statefulset.kubernetes.io/pod-name";
    static final String POD_INDEX = "apps.kubernetes.io/pod-index";
    /** The label by which a pod names the revision it was made of. */
    static final String REVISION = "controller-revision-hash";

    private Identity() {}

    /** The name of a number's pod. */
    static String podName(StatefulSet set, int ordinal) {
        return set.getMetadata().getName() + "-" + ordinal;
    }

    /** The number that a name stands for; empty when no pod of the set could be called so. */
    static OptionalInt ordinal(StatefulSet set, String name) {
        String prefix = set.getMetadata().getName() + "-";
        String digits = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
        // Up to nine digits fit; a leading zero would make two names of one number.
        if (digits.isEmpty() || digits.length() > 9 || !digits.chars().allMatch(c -> c >= '0' && c <= '9')
                || (digits.length() > 1 && digits.startsWith("0"))) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(Integer.parseInt(digits));
    }

    /** The revision that a pod was made of; empty when it does not say. */
    static String revision(Pod pod) {
        return requireNonNullElse(labels(pod).get(REVISION), "");
    }

    /** The labels that tell a pod's place in its set. */
    static Map<String, String> placeLabels(StatefulSet set, int ordinal) {
        return Map.of(POD_NAME, podName(set, ordinal), POD_INDEX, Integer.toString(ordinal));
    }

    /** Whether a pod has the labels that tell its place. */
    static boolean isLabelled(StatefulSet set, int ordinal, Pod pod) {
        return labels(pod).entrySet().containsAll(placeLabels(set, ordinal).entrySet());
    }

    /**
     * A number's pod.
     *
     * @param template what it is made of, which need not be the set's newest
     * @param revision the name of that version
     */
    static Pod pod(StatefulSet set, PodTemplateSpec template, String revision, int ordinal) {
        String name = podName(set, ordinal);
        Pod plain = PodWriter.from(template, set);
        return new PodBuilder(plain).editMetadata()
                .withName(name)
                .addToLabels(placeLabels(set, ordinal))
                .addToLabels(REVISION, revision)
                .endMetadata()
                .editOrNewSpec()
                .withHostname(name)
                .withSubdomain(set.getSpec().getServiceName())
                .withVolumes(volumes(set, plain, ordinal))
                .endSpec()
                .build();
    }

    /** The claims of a number, as the set's templates say, without owners. */
    static List<PersistentVolumeClaim> claims(StatefulSet set, int ordinal) {
        List<PersistentVolumeClaim> claims = new ArrayList<>();
        for (PersistentVolumeClaim template : templates(set)) {
            Map<String, String> labels = new HashMap<>(
                    requireNonNullElse(template.getMetadata().getLabels(), Map.of()));
            labels.putAll(requireNonNullElse(set.getSpec().getSelector().getMatchLabels(), Map.of()));
            claims.add(new PersistentVolumeClaimBuilder().withNewMetadata()
                    .withNamespace(set.getMetadata().getNamespace())
                    .withName(claimName(set, template, ordinal))
                    .withLabels(labels)
                    .withAnnotations(requireNonNullElse(template.getMetadata().getAnnotations(), Map.of()))
                    .endMetadata()
                    .withSpec(template.getSpec())
                    .build());
        }
        return claims;
    }

    /** A template's claim takes the place of a volume of the same name. */
    private static List<Volume> volumes(StatefulSet set, Pod pod, int ordinal) {
        List<Volume> volumes = new ArrayList<>();
        for (PersistentVolumeClaim template : templates(set)) {
            volumes.add(new VolumeBuilder().withName(template.getMetadata().getName()).withNewPersistentVolumeClaim()
                    .withClaimName(claimName(set, template, ordinal)).endPersistentVolumeClaim().build());
        }
        Set<String> claimed = volumes.stream().map(Volume::getName).collect(Collectors.toSet());
        requireNonNullElse(pod.getSpec().getVolumes(), List.<Volume>of()).stream()
                .filter(volume -> !claimed.contains(volume.getName())).forEach(volumes::add);
        return volumes;
    }

    private static String claimName(StatefulSet set, PersistentVolumeClaim template, int ordinal) {
        return template.getMetadata().getName() + "-" + podName(set, ordinal);
    }

    private static List<PersistentVolumeClaim> templates(StatefulSet set) {
        return requireNonNullElse(set.getSpec().getVolumeClaimTemplates(), List.of());
    }

    private static Map<String, String> labels(Pod pod) {
        return requireNonNullElse(pod.getMetadata().getLabels(), Map.of());
    }
}
