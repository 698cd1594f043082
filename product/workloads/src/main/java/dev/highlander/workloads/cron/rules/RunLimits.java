package dev.highlander.workloads.cron.rules;

import dev.highlander.host.HostProgram;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.base.objects.Timestamps;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps runs from piling up under {@code concurrencyPolicy: Allow}. A limit holds back new runs, and deletes none. */
final class RunLimits {
    private static final int MAX_RUNS = 25;
    /** Long enough for a new node and a large image. */
    private static final Duration LONG_PENDING = Duration.ofMinutes(10);

    private RunLimits() {}

    /** Why no further run may start; null if one may. */
    static @Nullable String reached(CronState state) {
        List<Run> admitted = state.unfinished().stream().filter(run -> !run.held()).toList();
        if (admitted.size() < MAX_RUNS) {
            return null;
        }
        // The hung runs of one host program would take all of its node's pods.
        if (HostProgram.isIn(state.podTemplate())) {
            return MAX_RUNS + " runs are still active; stop them, and set activeDeadlineSeconds";
        }
        if (admitted.stream().filter(run -> isLongPending(state, run)).limit(MAX_RUNS).count() == MAX_RUNS) {
            return MAX_RUNS + " runs have been pending for " + LONG_PENDING.toMinutes()
                    + " minutes; correct what keeps them from starting, or stop them";
        }
        return null;
    }

    /** A run of an earlier template does not count, so that a corrected spec runs at once. */
    private static boolean isLongPending(CronState state, Run run) {
        Instant since = state.now().minus(LONG_PENDING);
        if (run.startedAt().isAfter(since) || run.deleting() || run.hasSucceededPod() || state.isOutdated(run)) {
            return false;
        }
        for (Attempt attempt : run.outcome().attempts()) {
            if (Timestamps.orEpoch(attempt.finishedAt()).isAfter(since)) {
                return false;
            }
        }
        return state.podsOf(run).stream().allMatch(pod -> pod.ended() || pod.phase().equals("Pending"));
    }
}
