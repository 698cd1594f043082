package dev.highlander.controlplane.controllers.job;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Job's in-memory state between reconciliations. After a restart it begins as {@link #NONE}, which requires fresh
 * informer caches.
 *
 * @param streak the consecutive failures; if null, they are derived from the remaining pods
 * @param released the UIDs of pods whose finalizer was removed but may still appear in the cache; prevents double
 *     counting
 */
record JobMemory(@Nullable FailureStreak streak, Set<String> released) {
    static final JobMemory NONE = new JobMemory(null, Set.of());

    JobMemory {
        released = Set.copyOf(released);
    }

    /** Adds the pods that a plan released, and drops those that the cache already shows without the finalizer. */
    JobMemory released(JobSnapshot snapshot, JobPlan plan) {
        Set<String> uids = new HashSet<>(released);
        plan.released().forEach(pod -> uids.add(pod.uid()));
        Set<String> shown = new HashSet<>();
        snapshot.pods().stream().filter(pod -> JobPodMetadata.tracked(pod.pod())).forEach(pod -> shown.add(pod.uid()));
        uids.retainAll(shown);
        return new JobMemory(streak, uids);
    }

    /** Returns a copy with the snapshot's failure streak. */
    JobMemory reported(JobSnapshot snapshot) {
        return new JobMemory(snapshot.streak(), released);
    }
}
