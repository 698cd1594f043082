package dev.highlander.controlplane.controllers.job;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What is remembered of a job from turn to turn. Whoever has forgotten it, as after a restart, begins with {@link #NONE} and with new copies of
 * the jobs and pods.
 *
 * @param streak the failures in a row; null when not known: then they are read from the pods that are still there
 * @param released uids of pods that have lost their finalizer, though a copy that lags may still show it; without them a pod could be counted
 *        twice
 */
record JobMemory(@Nullable FailureStreak streak, Set<String> released) {
    static final JobMemory NONE = new JobMemory(null, Set.of());

    /** Copies the set. */
    JobMemory {
        released = Set.copyOf(released);
    }

    /** This, once a plan's pods have been released. What the picture no longer shows with a finalizer is forgotten. */
    JobMemory released(JobPicture picture, JobPlan plan) {
        Set<String> uids = new HashSet<>(released);
        plan.released().forEach(pod -> uids.add(pod.uid()));
        Set<String> shown = new HashSet<>();
        picture.pods().stream().filter(pod -> JobMarks.tracked(pod.pod())).forEach(pod -> shown.add(pod.uid()));
        uids.retainAll(shown);
        return new JobMemory(streak, uids);
    }

    /** This with the failures that the picture shows. */
    JobMemory reported(JobPicture picture) {
        return new JobMemory(picture.streak(), released);
    }
}
