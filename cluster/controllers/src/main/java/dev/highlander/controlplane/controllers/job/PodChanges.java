package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The pods that a Job must create and delete.
 *
 * @param dismissed active pods to delete because the Job has ended; they are still accounted for
 * @param surplus active pods to delete without counting them as succeeded or failed
 * @param created the completion index of each pod to create, or {@link JobPodMetadata#NONE}
 * @param pause the remaining backoff before more pods may be created, or null
 */
record PodChanges(List<JobPod> dismissed, List<JobPod> surplus, List<Integer> created, @Nullable Duration pause) {
    static final PodChanges UNCHANGED = new PodChanges(List.of(), List.of(), List.of(), null);

    /** The limit on creations or deletions per reconciliation, so that a large Job does not delay others. */
    private static final int AT_ONCE = 500;

    private static final List<String> PHASES = List.of("Pending", "Unknown", "Running");

    /** The deletion order, which loses the least work: unscheduled first, then not running, not ready, newest. */
    private static final Comparator<JobPod> FIRST_TO_GO = Comparator
            .comparing((JobPod pod) -> !requireNonNullElse(pod.pod().getSpec().getNodeName(), "").isEmpty())
            .thenComparingInt(pod -> pod.pod().getStatus() == null
                    ? 0
                    : Math.max(0, PHASES.indexOf(pod.pod().getStatus().getPhase())))
            .thenComparing(JobPod::ready)
            .thenComparing(
                    (JobPod pod) -> requireNonNullElse(pod.pod().getMetadata().getCreationTimestamp(), ""),
                    Comparator.reverseOrder())
            .thenComparing(JobPod::uid);

    /** The numbers of active, ready and terminating pods. */
    record PodCounts(int active, int ready, int terminating) {}

    /**
     * Decides which pods to create and delete.
     *
     * @param ending the Job's outcome, if its interim condition is stored
     */
    static PodChanges decide(JobSnapshot snapshot, @Nullable JobOutcome ending) {
        List<JobPod> active = snapshot.active();
        if (ending != null) {
            return new PodChanges(active, List.of(), List.of(), null);
        }
        if (snapshot.deleting()) {
            return UNCHANGED;
        }
        if (snapshot.settings().suspended()) {
            return new PodChanges(List.of(), active, List.of(), null);
        }
        int wanted = wanted(snapshot, active.size());
        List<JobPod> surplus = surplus(snapshot, active, active.size() - wanted);
        if (!surplus.isEmpty()) {
            // Missing pods are created in a later reconciliation.
            return new PodChanges(List.of(), surplus, List.of(), null);
        }
        int keepingPlaces = snapshot.settings().replacesEndedOnly() ? snapshot.terminating() : 0;
        int missing = wanted - active.size() - keepingPlaces;
        return missing <= 0 ? UNCHANGED : create(snapshot, Math.min(missing, AT_ONCE));
    }

    /** Returns the pod counts after these changes. */
    PodCounts after(JobSnapshot snapshot) {
        int gone = dismissed.size() + surplus.size();
        int ready = (int) (dismissed.stream().filter(JobPod::ready).count()
                + surplus.stream().filter(JobPod::ready).count());
        return new PodCounts(snapshot.active().size() - gone + created.size(), snapshot.ready() - ready,
                snapshot.terminating() + gone);
    }

    /**
     * Returns the desired active pods: at most the remaining completions. A work queue gets no new pod after its first
     * success.
     */
    private static int wanted(JobSnapshot snapshot, int active) {
        JobSettings settings = snapshot.settings();
        if (settings.completions() == null) {
            return snapshot.succeeded() > 0 ? active : settings.parallelism();
        }
        return Math.clamp((long) settings.completions() - snapshot.succeeded(), 0, settings.parallelism());
    }

    private static List<JobPod> surplus(JobSnapshot snapshot, List<JobPod> active, int tooMany) {
        boolean indexed = snapshot.settings().indexed();
        // Of two pods with the same index, keep the more advanced.
        Map<Integer, String> holders = new HashMap<>();
        active.stream().filter(pod -> indexed && pod.tracked()).sorted(FIRST_TO_GO)
                .forEach(pod -> holders.put(pod.index(), pod.uid()));
        List<JobPod> surplus = new ArrayList<>();
        List<JobPod> left = new ArrayList<>();
        for (JobPod pod : active) {
            // An active pod without the finalizer is left from an interrupted deletion, and could not be counted.
            boolean stays = pod.tracked() && pod.counts()
                    && (!indexed || pod.uid().equals(holders.get(pod.index())));
            (stays ? left : surplus).add(pod);
        }
        left.sort(FIRST_TO_GO);
        surplus.addAll(left.subList(0, Math.clamp((long) tooMany - surplus.size(), 0, left.size())));
        return surplus.size() > AT_ONCE ? List.copyOf(surplus.subList(0, AT_ONCE)) : surplus;
    }

    private static PodChanges create(JobSnapshot snapshot, int missing) {
        JobSettings settings = snapshot.settings();
        if (settings.backoffLimitPerIndex() == null) {
            Duration pause = snapshot.pauseLeft(snapshot.streak());
            if (pause.isPositive()) {
                return new PodChanges(List.of(), List.of(), List.of(), pause);
            }
        }
        if (!settings.indexed()) {
            return new PodChanges(List.of(), List.of(), Collections.nCopies(missing, JobPodMetadata.NONE), null);
        }
        List<Integer> now = new ArrayList<>();
        Duration pause = null;
        for (int index : covered(snapshot).firstMissing(missing, settings.indexes())) {
            Duration left = left(snapshot, index);
            if (left.isPositive()) {
                pause = pause == null || left.compareTo(pause) < 0 ? left : pause;
            } else {
                now.add(index);
            }
        }
        return new PodChanges(List.of(), List.of(), now, pause);
    }

    /** The indexes that need no pod now. */
    private static IndexSet covered(JobSnapshot snapshot) {
        Set<Integer> taken = new HashSet<>();
        for (JobPod pod : snapshot.pods()) {
            if (pod.active()
                    || (pod.stage() == JobPod.Stage.TERMINATING && snapshot.settings().replacesEndedOnly())) {
                taken.add(pod.index());
            }
        }
        taken.remove(JobPodMetadata.NONE);
        return snapshot.succeededIndexes().plus(snapshot.failedIndexes()).plus(IndexSet.of(taken));
    }

    /** Returns the remaining per-index backoff, derived from the index's last failed pod. */
    private static Duration left(JobSnapshot snapshot, int index) {
        JobPod last = snapshot.awaitingSuccessor().get(index);
        return last == null
                ? Duration.ZERO
                : snapshot.pauseLeft(new FailureStreak(last.predecessors() + 1, FailureStreak.ended(last.pod())));
    }
}
