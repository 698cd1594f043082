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
 * A StatefulSet's {@code persistentVolumeClaimRetentionPolicy}.
 *
 * <p>The controller never deletes claims. It makes the set or the scaled-down pod their owner, and the garbage
 * collector deletes them.
 *
 * @param withSet whether {@code whenDeleted} is Delete
 * @param withPod whether {@code whenScaled} is Delete
 */
record Retention(boolean withSet, boolean withPod) {
    /** Reads the policy. The default retains all claims. */
    static Retention of(StatefulSet set) {
        var policy = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
        return policy == null
                ? new Retention(false, false)
                : new Retention("Delete".equals(policy.getWhenDeleted()), "Delete".equals(policy.getWhenScaled()));
    }

    /**
     * Returns a claim's desired owner references. Foreign references are kept; if one is a controller, none is added.
     *
     * @param pod the pod that uses the claim, or null
     * @param wanted whether the pod's ordinal is still within the replica range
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
     * Whether a claim is terminating, or awaits garbage collection because an earlier set or pod of the same name owns
     * it. A new pod must not use it.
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
