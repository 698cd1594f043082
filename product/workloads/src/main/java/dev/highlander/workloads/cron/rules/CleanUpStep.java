package dev.highlander.workloads.cron.rules;

import dev.highlander.reconcile.Events;
import dev.highlander.resources.custom.RunResult;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Step 5: updates the CronJob's status for kubectl, and then deletes the Jobs beyond the history limits. */
final class CleanUpStep {
    /** Ten times as many would exceed the size limit of an object, and a rejected status holds up new runs. */
    private static final int MAX_LISTED = 1000;
    /** How many Jobs stay beyond a history limit while the history cannot be written. */
    private static final int MAX_UNRECORDED = 20;

    private CleanUpStep() {}

    static @Nullable CronAction next(CronState state) {
        return Rule.first(state, CleanUpStep::publishStatus, CleanUpStep::pruneSuccessful, CleanUpStep::pruneFailed);
    }

    /** See {@link CronRules#makeRoom}. */
    static @Nullable CronAction makeRoom(CronState state) {
        Instant recorded = state.plausible(state.history().lastRun().time());
        for (Run run : state.runs()) {
            if (!run.finished() || run.deleting() || state.backlogEntry(run) != null || state.needsNextJob(run)) {
                continue;
            }
            if (run.stopped() || !state.plausibleEnd(run).isAfter(recorded)) {
                return new CronAction.Delete(run.job(), "the quota of Jobs has no room for the next");
            }
        }
        return null;
    }

    private static @Nullable CronAction publishStatus(CronState state) {
        List<ObjectReference> active = new ArrayList<>();
        Set<String> justStarted = new HashSet<>();
        for (Run run : state.active()) {
            if (active.size() < MAX_LISTED) {
                active.add(Events.reference(run.job()));
            }
            if (state.unlistedUntil(run).isPresent()) {
                justStarted.add(run.uid());
            }
        }
        CronJobStatus old = state.status();
        String scheduled = later(state, old.getLastScheduleTime(), ScheduledTimes.lastWithJob(state));
        String succeeded = later(state, old.getLastSuccessfulTime(), state.lastSuccess().orElse(null));
        boolean sameRuns = uidsExcept(justStarted, active).equals(uidsExcept(justStarted, old.getActive()));
        boolean sameTime = !justStarted.isEmpty() || Objects.equals(scheduled, old.getLastScheduleTime());
        if (sameRuns && sameTime && Objects.equals(succeeded, old.getLastSuccessfulTime())) {
            return null;
        }
        return new CronAction.Publish(new CronJobStatus(active, scheduled, succeeded));
    }

    private static @Nullable String later(CronState state, @Nullable String published, @Nullable Instant time) {
        if (time == null) {
            return published;
        }
        Instant rounded = time.truncatedTo(ChronoUnit.SECONDS);
        return rounded.isAfter(state.plausible(published)) ? rounded.toString() : published;
    }

    private static Set<String> uidsExcept(Set<String> ignored, List<ObjectReference> jobs) {
        return jobs.stream().map(ObjectReference::getUid).filter(uid -> !ignored.contains(uid))
                .collect(Collectors.toSet());
    }

    private static @Nullable CronAction pruneSuccessful(CronState state) {
        return prune(state, Run::succeeded, state.policy().successfulJobsLimit());
    }

    private static @Nullable CronAction pruneFailed(CronState state) {
        return prune(state, run -> run.finished() && !run.succeeded(), state.policy().failedJobsLimit());
    }

    private static @Nullable CronAction prune(CronState state, Predicate<Run> counts, int limit) {
        // The run that has ended last decides the job's health, so its Job stays, even if another began later.
        List<Run> byEnd = state.runs().stream().filter(run -> !run.deleting() && counts.test(run))
                .sorted(Comparator.comparing(state::plausibleEnd)).toList();
        int kept = 0;
        for (Run run : byEnd.reversed()) {
            // The history of a run is written from its Job, which the next leader needs if this one is lost.
            if (kept >= limit && (run.isRecordedAs(RunResult::hasEnded) || kept - limit >= MAX_UNRECORDED)) {
                return new CronAction.Delete(run.job(), "it is past the history limit");
            }
            kept++;
        }
        return null;
    }
}
