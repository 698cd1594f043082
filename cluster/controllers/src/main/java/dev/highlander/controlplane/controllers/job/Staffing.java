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
 * @param created the completion index of each pod to create, or {@link JobMarks#NONE}
 * @param pause the remaining backoff before more pods may be created, or null
 */
record Staffing(List<JobPod> dismissed, List<JobPod> surplus, List<Integer> created, @Nullable Duration pause) {
    static final Staffing UNCHANGED = new Staffing(List.of(), List.of(), List.of(), null);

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
    record Headcount(int active, int ready, int terminating) {}

    /**
     * Decides which pods to create and delete.
     *
     * @param ending the Job's outcome, if its interim condition is stored
     */
    static Staffing decide(JobPicture picture, @Nullable JobEnding ending) {
        List<JobPod> active = picture.active();
        if (ending != null) {
            return new Staffing(active, List.of(), List.of(), null);
        }
        if (picture.deleting()) {
            return UNCHANGED;
        }
        if (picture.terms().suspended()) {
            return new Staffing(List.of(), active, List.of(), null);
        }
        int wanted = wanted(picture, active.size());
        List<JobPod> surplus = surplus(picture, active, active.size() - wanted);
        if (!surplus.isEmpty()) {
            // Missing pods are created in a later reconciliation.
            return new Staffing(List.of(), surplus, List.of(), null);
        }
        int keepingPlaces = picture.terms().replacesEndedOnly() ? picture.terminating() : 0;
        int missing = wanted - active.size() - keepingPlaces;
        return missing <= 0 ? UNCHANGED : create(picture, Math.min(missing, AT_ONCE));
    }

    /** Returns the pod counts after these changes. */
    Headcount after(JobPicture picture) {
        int gone = dismissed.size() + surplus.size();
        int ready = (int) (dismissed.stream().filter(JobPod::ready).count()
                + surplus.stream().filter(JobPod::ready).count());
        return new Headcount(picture.active().size() - gone + created.size(), picture.ready() - ready,
                picture.terminating() + gone);
    }

    /**
     * Returns the desired active pods: at most the remaining completions. A work queue gets no new pod after its first
     * success.
     */
    private static int wanted(JobPicture picture, int active) {
        JobTerms terms = picture.terms();
        if (terms.completions() == null) {
            return picture.succeeded() > 0 ? active : terms.parallelism();
        }
        return Math.clamp((long) terms.completions() - picture.succeeded(), 0, terms.parallelism());
    }

    private static List<JobPod> surplus(JobPicture picture, List<JobPod> active, int tooMany) {
        boolean indexed = picture.terms().indexed();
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

    private static Staffing create(JobPicture picture, int missing) {
        JobTerms terms = picture.terms();
        if (terms.backoffLimitPerIndex() == null) {
            Duration pause = picture.streak().left(picture.now());
            if (pause.isPositive()) {
                return new Staffing(List.of(), List.of(), List.of(), pause);
            }
        }
        if (!terms.indexed()) {
            return new Staffing(List.of(), List.of(), Collections.nCopies(missing, JobMarks.NONE), null);
        }
        List<Integer> now = new ArrayList<>();
        Duration pause = null;
        for (int index : covered(picture).firstMissing(missing, terms.indexes())) {
            Duration left = left(picture, index);
            if (left.isPositive()) {
                pause = pause == null || left.compareTo(pause) < 0 ? left : pause;
            } else {
                now.add(index);
            }
        }
        return new Staffing(List.of(), List.of(), now, pause);
    }

    /** The indexes that need no pod now. */
    private static IndexSet covered(JobPicture picture) {
        Set<Integer> taken = new HashSet<>();
        for (JobPod pod : picture.pods()) {
            if (pod.active()
                    || (pod.stage() == JobPod.Stage.TERMINATING && picture.terms().replacesEndedOnly())) {
                taken.add(pod.index());
            }
        }
        taken.remove(JobMarks.NONE);
        return picture.succeededIndexes().plus(picture.failedIndexes()).plus(IndexSet.of(taken));
    }

    /** Returns the remaining per-index backoff, derived from the index's last failed pod. */
    private static Duration left(JobPicture picture, int index) {
        JobPod last = picture.awaitingSuccessor().get(index);
        return last == null
                ? Duration.ZERO
                : new FailureStreak(last.predecessors() + 1, FailureStreak.ended(last.pod())).left(picture.now());
    }
}
