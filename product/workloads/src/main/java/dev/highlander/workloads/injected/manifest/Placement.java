package dev.highlander.workloads.injected.manifest;

import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What the scheduler is told about an injected pod. */
final class Placement {
    private static final String HOSTNAME = "kubernetes.io/hostname";
    /** All Linux nodes have the same value, so this topology spans the cluster. */
    static final String WHOLE_CLUSTER = "kubernetes.io/os";

    private Placement() {}

    /**
     * Keeps guarded and unguarded pods of a workload from existing at once. An unguarded pod takes no lease, so only the scheduler can do that. Required
     * anti-affinity binds both sides, and counts terminating pods: it holds for the first apply and for every kind of rollback.
     */
    static void excludeUnguarded(ManifestObject object, PodSpec pod, List<ManifestObject> all) {
        LabelSelectorBuilder unguarded = new LabelSelectorBuilder(selector(object)).addToMatchExpressions(
                requirement(InjectedMarks.INJECTED, "DoesNotExist"),
                // Pods of Jobs and test hooks often have the workload's labels too.
                requirement(object.is(ManifestObject.DEPLOYMENT)
                        ? "pod-template-hash"
                        : "statefulset.kubernetes.io/pod-name", "Exists"));
        Map<String, String> selected = object.texts("/spec/selector/matchLabels");
        all.stream().filter(other -> other.is(object.kind()) && other.isWorkload() && other.mayShareNamespace(object)
                && !Standbys.isStandbyObject(other)
                && !other.name().equals(object.name()) && other.podLabels().entrySet().containsAll(selected.entrySet()))
                .map(other -> tellApart(object, other)).distinct().forEach(unguarded::addToMatchExpressions);
        exclude(pod, unguarded.build());
    }

    /**
     * Keeps a pod that writes a volume unscheduled while its predecessor exists. A ReplicaSet or a Job replaces a pod as soon as it is deleted or evicted,
     * also from a lost node whose kernel may still write. That pod then stays until its kubelet, the leader or a forced deletion removes it.
     *
     * @return the labels that the pod needs for that; none if it writes no volume that the next pod uses
     */
    static Map<String, String> awaitPredecessor(ManifestObject object, PodSpec pod) {
        if (!VolumeClassifier.DEFAULT.classify(PodVolume.of(pod)).isUnfenced()) {
            return Map.of();
        }
        // Not the object's selector: a later revision that starts beside the old pod must not be kept out.
        Map<String, String> labels = Map.of(InjectedMarks.SINGLE_WRITER,
                "id-" + ManifestObject.digest(ManifestObject.JSON.createObjectNode().put("guard", object.guardName())));
        exclude(pod, new LabelSelectorBuilder().withMatchLabels(labels).build());
        return labels;
    }

    private static void exclude(PodSpec pod, LabelSelector others) {
        pod.setAffinity(new AffinityBuilder(pod.getAffinity()).editOrNewPodAntiAffinity()
                .addNewRequiredDuringSchedulingIgnoredDuringExecution().withTopologyKey(WHOLE_CLUSTER)
                .withLabelSelector(others).endRequiredDuringSchedulingIgnoredDuringExecution()
                .endPodAntiAffinity().build());
    }

    /** Lets a controller steer a replacement away from a node that Kubernetes still takes for healthy. */
    static void avoidLostNodes(PodSpec pod) {
        pod.setAffinity(new AffinityBuilder(pod.getAffinity()).editOrNewPodAntiAffinity()
                .addNewPreferredDuringSchedulingIgnoredDuringExecution().withWeight(100).withNewPodAffinityTerm()
                .withTopologyKey(HOSTNAME).withNewLabelSelector()
                .addToMatchLabels(InjectedMarks.LOST_NODE, "true").endLabelSelector().endPodAffinityTerm()
                .endPreferredDuringSchedulingIgnoredDuringExecution().endPodAntiAffinity().build());
    }

    private static LabelSelector selector(ManifestObject object) {
        LabelSelectorBuilder selector = new LabelSelectorBuilder()
                .withMatchLabels(object.texts("/spec/selector/matchLabels"));
        object.tree().at("/spec/selector/matchExpressions")
                .forEach(each -> selector.addToMatchExpressions(requirement(each.path("key").asText(),
                        each.path("operator").asText(),
                        each.path("values").valueStream().map(value -> value.asText("")).toArray(String[]::new))));
        if (selector.buildMatchExpressions().isEmpty() && selector.getMatchLabels().isEmpty()) {
            throw object.error("spec.selector: found nothing, expected the labels of its pods");
        }
        return selector.build();
    }

    /** Leaves out the pods of another object that the selector matches too. The other's selector comes first, as it is the same in every version. */
    private static LabelSelectorRequirement tellApart(ManifestObject object, ManifestObject other) {
        Map<String, String> own = object.podLabels();
        Map<String, String> others = other.podLabels();
        return Stream.concat(
                Stream.concat(other.texts("/spec/selector/matchLabels").entrySet().stream(), others.entrySet().stream())
                        .filter(label -> !isOurs(label.getKey()) && !own.entrySet().contains(label))
                        .map(label -> requirement(label.getKey(), "NotIn", label.getValue())),
                own.keySet().stream().filter(key -> !isOurs(key) && !others.containsKey(key))
                        .map(key -> requirement(key, "Exists")))
                .findFirst().orElseThrow(() -> object.error("its pods have the same labels as those of " + other
                        + "; give one of them another label, or pass --no-anti-affinity"));
    }

    private static boolean isOurs(String label) {
        return label.startsWith("highlander.plexobject.io/");
    }

    private static LabelSelectorRequirement requirement(String key, String operator, String... values) {
        return new LabelSelectorRequirement(key, operator, List.of(values));
    }
}
