package dev.highlander.controlplane.controllers.stateful;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;

/** One API write for a StatefulSet. The steps of one ordinal run in order until one fails. */
sealed interface Step {
    int ordinal();

    /** Create a claim. */
    record MakeClaim(int ordinal, PersistentVolumeClaim claim) implements Step {}

    /** Replace a claim's owner references. */
    record OwnClaim(int ordinal, PersistentVolumeClaim claim, List<OwnerReference> owners) implements Step {}

    /** Create an ordinal's pod from a revision. */
    record MakePod(int ordinal, String revision) implements Step {}

    /** Add the identity labels to an adopted pod. */
    record LabelPod(int ordinal, Pod pod) implements Step {}

    /** Delete a pod gracefully. */
    record DeletePod(int ordinal, Pod pod) implements Step {}
}
