package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.workloads.guard.pod.GuardShape;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** How an object replaces its pods, before and after it is guarded. */
final class UpdateStrategy {
    private UpdateStrategy() {}

    /**
     * Whether an object asks to keep its old pod until the new one is ready. Rejects an annotation that the object cannot follow.
     *
     * @param keptApart whether the scheduler keeps a guarded pod from starting beside an unguarded one
     */
    static boolean asksToKeepOldPod(ManifestObject object, PodSpec pod, boolean keptApart, List<ManifestObject> all,
            Consumer<String> warn) {
        Optional<Boolean> annotated = new Annotations(object).keepOldPod();
        if (!annotated.orElseGet(() -> keptApart && keepsOldPod(object, pod, all))) {
            return false;
        }
        List<String> unknown = unknownClaims(object, pod, all);
        if (annotated.isEmpty() && !unknown.isEmpty()) {
            warn.accept("an update stops the old pod first, because claim " + unknown.getFirst() + " is not in the"
                    + " manifest and may allow only one node. If it is ReadWriteMany, set the annotation "
                    + Annotations.PREFIX + "keep-old-pod to \"true\"");
            return false;
        }
        Optional<String> obstacle = obstacle(object, pod, all);
        if (obstacle.isPresent()) {
            throw object.error("annotation " + Annotations.PREFIX + "keep-old-pod needs two pods at once, but "
                    + obstacle.get() + "; remove the annotation");
        }
        return true;
    }

    /** Whether an object that is not guarded yet, and could have the annotation, keeps its only pod until the next one is ready. */
    private static boolean keepsOldPod(ManifestObject object, PodSpec pod, List<ManifestObject> all) {
        // Of one replica, Kubernetes rounds a surge up, and what may be unavailable down. Both are 25% by default.
        JsonNode given = object.tree().at("/spec/strategy/rollingUpdate");
        return obstacle(object, pod, all).isEmpty() && !given.path("maxSurge").asText("").matches("0+%?")
                && given.path("maxUnavailable").asText("").matches("0*|[0-9]{1,2}%");
    }

    /** {@code Recreate} and a StatefulSet's strategy stop the old pod first already. */
    static void apply(ManifestObject object, GuardShape shape) {
        if (object.is(ManifestObject.DEPLOYMENT) && !isRecreate(object)) {
            object.mapping("/spec").set("strategy", ManifestObject.JSON.valueToTree(shape.strategy()));
        }
    }

    /** The claims of a pod that the manifest has, and that no pod on another node can mount too. */
    static Stream<ManifestObject> exclusiveClaims(ManifestObject object, PodSpec pod, List<ManifestObject> all) {
        return pod.getVolumes().stream().flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                .flatMap(used -> all.stream().filter(claim -> claim.is("PersistentVolumeClaim")
                        && claim.mayShareNamespace(object) && claim.name().equals(used.getClaimName())))
                .filter(claim -> claim.tree().at("/spec/accessModes").valueStream().map(JsonNode::asText)
                        .noneMatch(mode -> mode.endsWith("Many")));
    }

    /** The names of a pod's claims that the manifest lacks, as with a chart's {@code existingClaim}. */
    static List<String> unknownClaims(ManifestObject object, PodSpec pod, List<ManifestObject> all) {
        return pod.getVolumes().stream().flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                .map(used -> String.valueOf(used.getClaimName()))
                .filter(name -> all.stream().noneMatch(claim -> claim.is("PersistentVolumeClaim")
                        && claim.mayShareNamespace(object) && claim.name().equals(name)))
                .toList();
    }

    private static Optional<String> obstacle(ManifestObject object, PodSpec pod, List<ManifestObject> all) {
        if (!object.is(ManifestObject.DEPLOYMENT)) {
            return Optional.of("only a Deployment adds a pod in an update");
        }
        return isRecreate(object)
                ? Optional.of("spec.strategy.type is `Recreate`")
                : exclusiveClaims(object, pod, all).findFirst().map(claim -> claim + " is not ReadWriteMany");
    }

    private static boolean isRecreate(ManifestObject object) {
        return object.text("/spec/strategy/type").equals("Recreate");
    }
}
