package dev.highlander.controlplane.controllers.job;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Set;

/**
 * A pod's state for Job accounting.
 *
 * @param index the completion index, or {@link JobMarks#NONE}
 * @param counts whether its result counts; false for an invalid index in an Indexed Job
 * @param tracked whether it still has the tracking finalizer
 * @param failed whether it counts as failed, which includes a pod that was recorded as failed and, depending on the
 *     replacement policy, a terminating one
 * @param ready whether it is active and ready
 * @param judgement the pod failure policy's result, if it has failed
 */
record JobPod(Pod pod, int index, boolean counts, boolean tracked, Stage stage, boolean succeeded, boolean failed,
        boolean ready, Judgement judgement) {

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
     * @param booked the UIDs that are recorded as failed
     * @param released the UIDs whose finalizer was removed, even if the cache still shows it
     */
    static JobPod of(Pod pod, JobTerms terms, Judgement judgement, Set<String> booked, Set<String> released) {
        int index = terms.indexed() ? JobMarks.number(pod, JobMarks.INDEX) : JobMarks.NONE;
        Stage stage = PodStates.ended(pod) ? Stage.ENDED : PodStates.active(pod) ? Stage.ACTIVE : Stage.TERMINATING;
        boolean failed = booked.contains(pod.getMetadata().getUid()) || PodStates.isIn(pod, "Failed")
                || (stage == Stage.TERMINATING && !terms.replacesEndedOnly());
        return new JobPod(pod, index, !terms.indexed() || (index >= 0 && index < terms.indexes()),
                JobMarks.tracked(pod) && !released.contains(pod.getMetadata().getUid()), stage,
                PodStates.isIn(pod, "Succeeded") && !failed, failed,
                stage == Stage.ACTIVE && PodStates.ready(pod), judgement);
    }

    boolean active() {
        return stage == Stage.ACTIVE;
    }

    String uid() {
        return pod.getMetadata().getUid();
    }

    /** The number of earlier failures of its index, including ignored ones. */
    int predecessors() {
        return JobMarks.failuresBefore(pod) + JobMarks.ignoredBefore(pod);
    }
}
