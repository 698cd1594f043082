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
 * Which pods a job needs more, and which less.
 *
 * @param dismissed active pods to delete because the job has ended; the job still settles them
 * @param surplus active pods to delete as if they had never been: they count neither as succeeded nor as failed
 * @param created the completion index of each pod to create, {@link JobMarks#NONE} for one without
 * @param pause how long until more pods may be created, or null
 */
record Staffing(List<JobPod> dismissed, List<JobPod> surplus, List<Integer> created, @Nullable Duration pause) {
    static final Staffing UNCHANGED = new Staffing(List.of(), List.of(), List.of(), null);

    /** So many pods are created or deleted in one turn at the most, so that a large job does not keep others waiting. */
    private static final int AT_ONCE = 500;

    private static final List<String> PHASES = List.of("Pending", "Unknown", "Running");

    /** The least is lost with a pod that has no node yet, then with one that does not run, that is not ready, that is young. */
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

    /** How many pods were active, ready and terminating, or will be. */
    record Headcount(int active, int ready, int terminating) {}

    /**
     * Decides.
     *
     * @param ending how the job ends, if that was announced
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
            // What is missing beside it is seen when these are gone.
            return new Staffing(List.of(), surplus, List.of(), null);
        }
        int keepingPlaces = picture.terms().replacesEndedOnly() ? picture.terminating() : 0;
        int missing = wanted - active.size() - keepingPlaces;
        return missing <= 0 ? UNCHANGED : create(picture, Math.min(missing, AT_ONCE));
    }

    /** The headcount once this is done. */
    Headcount after(JobPicture picture) {
        int gone = dismissed.size() + surplus.size();
        int ready = (int) (dismissed.stream().filter(JobPod::ready).count()
                + surplus.stream().filter(JobPod::ready).count());
        return new Headcount(picture.active().size() - gone + created.size(), picture.ready() - ready,
                picture.terminating() + gone);
    }

    /** Never more pods than completions that are missing; if any success will do, none in addition after the first. */
    private static int wanted(JobPicture picture, int active) {
        JobTerms terms = picture.terms();
        if (terms.completions() == null) {
            return picture.succeeded() > 0 ? active : terms.parallelism();
        }
        return Math.clamp((long) terms.completions() - picture.succeeded(), 0, terms.parallelism());
    }

    private static List<JobPod> surplus(JobPicture picture, List<JobPod> active, int tooMany) {
        boolean indexed = picture.terms().indexed();
        // Of two pods of one index the one that is further stays.
        Map<Integer, String> holders = new HashMap<>();
        active.stream().filter(pod -> indexed && pod.tracked()).sorted(FIRST_TO_GO)
                .forEach(pod -> holders.put(pod.index(), pod.uid()));
        List<JobPod> surplus = new ArrayList<>();
        List<JobPod> left = new ArrayList<>();
        for (JobPod pod : active) {
            // An active pod without the finalizer was about to be deleted when a turn broke off: its end could not be counted.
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

    /** With a limit for each index, each has a pause of its own, which its failed pods tell. */
    private static Duration left(JobPicture picture, int index) {
        JobPod last = picture.awaitingSuccessor().get(index);
        return last == null
                ? Duration.ZERO
                : new FailureStreak(last.predecessors() + 1, FailureStreak.ended(last.pod())).left(picture.now());
    }
}
