package dev.highlander.controlplane.controllers.stateful;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;

/** One write for a stateful set. Those of one number are done in their order, as long as none fails. */
sealed interface Step {
    /** Whose pod this is about. */
    int ordinal();

    /** Create a claim. */
    record MakeClaim(int ordinal, PersistentVolumeClaim claim) implements Step {}

    /** Give a claim these owners and no others. */
    record OwnClaim(int ordinal, PersistentVolumeClaim claim, List<OwnerReference> owners) implements Step {}

    /** Create the pod of a number, made of a revision. */
    record MakePod(int ordinal, String revision) implements Step {}

    /** Give an adopted pod the labels that tell its place. */
    record LabelPod(int ordinal, Pod pod) implements Step {}

    /** Delete a pod, within its grace. */
    record DeletePod(int ordinal, Pod pod) implements Step {}
}
