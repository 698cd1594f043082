package dev.highlander.controlplane.controllers.stateful;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Owners;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * When the claims of a set go: never, unless the set says so.
 *
 * <p>Nobody here deletes a claim. One that shall go with the set has the set for an owner, one that shall go with a pod that is scaled away
 * has that pod, and the garbage collector does the rest.
 *
 * @param withSet whether claims go when the set is deleted
 * @param withPod whether claims go when their pod is scaled away
 */
record Retention(boolean withSet, boolean withPod) {
    /** What the set says; without a word all claims stay. */
    static Retention of(StatefulSet set) {
        var policy = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
        return policy == null
                ? new Retention(false, false)
                : new Retention("Delete".equals(policy.getWhenDeleted()), "Delete".equals(policy.getWhenScaled()));
    }

    /**
     * The owners that a claim shall have. References to others stay; if one of them controls the claim, it is not ours to give away.
     *
     * @param pod the pod that uses it; null when there is none now
     * @param wanted whether the set still wants that pod
     */
    List<OwnerReference> owners(PersistentVolumeClaim claim, StatefulSet set, @Nullable Pod pod, boolean wanted,
            String podName) {
        List<OwnerReference> owners = new ArrayList<>(references(claim).stream()
                .filter(one -> !isSet(one, set) && !isPod(one, podName)).toList());
        if (owners.stream().anyMatch(one -> Boolean.TRUE.equals(one.getController()))) {
            return owners;
        }
        if (withPod && !wanted && pod != null) {
            owners.add(Owners.controlling(pod));
        } else if (withSet) {
            owners.add(Owners.controlling(set));
        }
        return owners;
    }

    /**
     * Whether a claim is about to go, whatever the set says by now: it is being deleted, or belongs to a set or a pod of the same name that
     * is gone, so that the garbage collector will come for it. A new pod must not get hold of it.
     */
    static boolean isCondemned(PersistentVolumeClaim claim, StatefulSet set, String podName) {
        return claim.getMetadata().getDeletionTimestamp() != null || references(claim).stream().anyMatch(
                one -> isPod(one, podName) || (isSet(one, set) && !set.getMetadata().getUid().equals(one.getUid())));
    }

    static List<OwnerReference> references(PersistentVolumeClaim claim) {
        return requireNonNullElse(claim.getMetadata().getOwnerReferences(), List.of());
    }

    private static boolean isSet(OwnerReference reference, StatefulSet set) {
        return "StatefulSet".equals(reference.getKind())
                && set.getMetadata().getName().equals(reference.getName());
    }

    private static boolean isPod(OwnerReference reference, String name) {
        return "Pod".equals(reference.getKind()) && name.equals(reference.getName());
    }
}
