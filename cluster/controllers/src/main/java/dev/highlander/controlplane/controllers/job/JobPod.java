package dev.highlander.controlplane.controllers.job;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Set;

/**
 * A pod as its job sees it.
 *
 * @param index its completion index, {@link JobMarks#NONE} without one
 * @param counts whether its end counts for the job: false for a pod of an indexed job whose index is none of the job's
 * @param tracked whether it bears the finalizer, that is, whether the job has yet to settle it
 * @param stage how far it is
 * @param succeeded whether it has succeeded
 * @param failed whether it has failed, or passes for it: a pod that is being deleted does in some jobs, and one that is on the books as
 *        failed stays so, whatever became of it
 * @param ready whether it is active and ready
 * @param judgement what its failure means, if it has failed
 */
record JobPod(Pod pod, int index, boolean counts, boolean tracked, Stage stage, boolean succeeded, boolean failed,
        boolean ready, Judgement judgement) {

    enum Stage {
        /** It runs or may yet run. */
        ACTIVE,
        /** It is told to go and has not ended. */
        TERMINATING,
        /** It has ended. */
        ENDED
    }

    /**
     * Looks at a pod.
     *
     * @param booked the uids of those that are on the books as failed
     * @param released the uids of those that have lost their finalizer, whatever they show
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

    /** How many pods of its index have failed before it, counted or not. */
    int predecessors() {
        return JobMarks.failuresBefore(pod) + JobMarks.ignoredBefore(pod);
    }
}
