package dev.highlander.controlplane.controllers.job;

import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.host.StartClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Set;

/**
 * A pod's state for Job accounting.
 *
 * @param index the completion index, or {@link JobPodMetadata#NONE}
 * @param counts whether its result counts; false for an invalid index in an Indexed Job, and for a withdrawn pod
 * @param tracked whether it still has the tracking finalizer
 * @param failed whether it counts as failed, which includes a pod that was recorded as failed and, depending on the
 *     replacement policy, a terminating one
 * @param ready whether it is active and ready
 * @param policyMatch the pod failure policy's result, if it has failed
 */
record JobPod(Pod pod, int index, boolean counts, boolean tracked, Stage stage, boolean succeeded, boolean failed,
        boolean ready, FailurePolicyMatch policyMatch) {

    enum Stage {
        /** Pending or running. */
        ACTIVE,
        /** Being deleted, but not finished. */
        TERMINATING,
        /** Succeeded or failed. */
        ENDED
    }

    /**
     * Classifies a pod.
     *
     * @param recorded the UIDs that are recorded as failed
     * @param released the UIDs whose finalizer was removed, even if the cache still shows it
     */
    static JobPod of(Pod pod, JobSettings settings, FailurePolicyMatch policyMatch, Set<String> recorded,
            Set<String> released) {
        int index = settings.indexed() ? JobPodMetadata.number(pod, JobPodMetadata.INDEX) : JobPodMetadata.NONE;
        boolean tracked = JobPodMetadata.tracked(pod) && !released.contains(pod.getMetadata().getUid());
        if (StartClaim.isWithdrawn(pod)) {
            return new JobPod(pod, index, false, tracked, Stage.ENDED, false, true, false, policyMatch);
        }
        Stage stage = PodStates.ended(pod) ? Stage.ENDED : PodStates.active(pod) ? Stage.ACTIVE : Stage.TERMINATING;
        boolean failed = recorded.contains(pod.getMetadata().getUid()) || PodStates.isIn(pod, "Failed")
                || (stage == Stage.TERMINATING && !settings.replacesEndedOnly());
        return new JobPod(pod, index, !settings.indexed() || (index >= 0 && index < settings.indexes()),
                tracked, stage,
                PodStates.isIn(pod, "Succeeded") && !failed, failed,
                stage == Stage.ACTIVE && PodStates.ready(pod), policyMatch);
    }

    boolean active() {
        return stage == Stage.ACTIVE;
    }

    String uid() {
        return pod.getMetadata().getUid();
    }

    /** The number of earlier failures of its index, including ignored ones. */
    int predecessors() {
        return JobPodMetadata.failuresBefore(pod) + JobPodMetadata.ignoredBefore(pod);
    }
}
