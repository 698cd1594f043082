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

/** The stable identity of a StatefulSet ordinal: its pod's name, labels and hostname, and its claims. */
final class Identity {
    static final String POD_NAME = "statefulset.kubernetes.io/pod-name";
    static final String POD_INDEX = "apps.kubernetes.io/pod-index";
    /** The label that names a pod's revision. */
    static final String REVISION = "controller-revision-hash";

    private Identity() {}

    static String podName(StatefulSet set, int ordinal) {
        return set.getMetadata().getName() + "-" + ordinal;
    }

    /** Parses the ordinal from a pod name; empty if the name does not belong to the set. */
    static OptionalInt ordinal(StatefulSet set, String name) {
        String prefix = set.getMetadata().getName() + "-";
        String digits = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
        // Nine digits fit into an int. A leading zero would give one ordinal two names.
        if (digits.isEmpty() || digits.length() > 9 || !digits.chars().allMatch(c -> c >= '0' && c <= '9')
                || (digits.length() > 1 && digits.startsWith("0"))) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(Integer.parseInt(digits));
    }

    /** Returns a pod's revision; empty if it lacks the label. */
    static String revision(Pod pod) {
        return requireNonNullElse(labels(pod).get(REVISION), "");
    }

    /** Returns the pod-name and pod-index labels. */
    static Map<String, String> identityLabels(StatefulSet set, int ordinal) {
        return Map.of(POD_NAME, podName(set, ordinal), POD_INDEX, Integer.toString(ordinal));
    }

    /** Whether a pod has its identity labels. */
    static boolean isLabelled(StatefulSet set, int ordinal, Pod pod) {
        return labels(pod).entrySet().containsAll(identityLabels(set, ordinal).entrySet());
    }

    /**
     * Builds the pod for an ordinal.
     *
     * @param template the pod template, which need not be the latest
     * @param revision the name of that template's revision
     */
    static Pod pod(StatefulSet set, PodTemplateSpec template, String revision, int ordinal) {
        String name = podName(set, ordinal);
        Pod plain = PodWriter.from(template, set);
        return new PodBuilder(plain).editMetadata()
                .withName(name)
                .addToLabels(identityLabels(set, ordinal))
                .addToLabels(REVISION, revision)
                .endMetadata()
                .editOrNewSpec()
                .withHostname(name)
                .withSubdomain(set.getSpec().getServiceName())
                .withVolumes(volumes(set, plain, ordinal))
                .endSpec()
                .build();
    }

    /** Builds an ordinal's claims from the volumeClaimTemplates, without owner references. */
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

    /** Adds the claims as volumes, replacing template volumes of the same name. */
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
