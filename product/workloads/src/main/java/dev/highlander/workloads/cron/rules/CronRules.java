package dev.highlander.workloads.cron.rules;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides the next write for a cron job. A scheduled time runs exactly once by three writes, between any two of which the leader may change:
 *
 * <ol>
 * <li>Its Job is created suspended, under a name that follows from the time, so there is at most one.
 * <li>The recorded cursor moves to the time, so no Job is created for it again, even after this one is deleted.
 * <li>The Job is admitted when no process of another run can be alive. Manual runs and retries pass this step too.
 * </ol>
 *
 * <p>Past times follow {@link BacklogRules}.
 */
public final class CronRules {
    /** How far the clocks of leaders and the API server may differ before one counts as wrong. */
    public static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    /** How far the clocks of two healthy leaders differ at most. */
    static final Duration USUAL_CLOCK_SKEW = Duration.ofSeconds(5);
    /** A schedule that is further ahead than this goes back to the present when it is resumed. */
    public static final Duration LONGEST_CLOCK_WAIT = Duration.ofHours(1);

    /** A step gets its turn only when those above it have nothing to do. */
    private static final List<Rule> STEPS = List.of(
            // First, so that a time is recorded before its Job can start or be deleted.
            RecordScheduleStep::next,
            // Before results and admission: a run that is retried has not ended, and an outdated Job must not start.
            RepairStep::next,
            // Before the clean-up deletes the Jobs that show the results.
            RecordResultStep::next,
            // Before the start, so that a run that waits goes ahead of a new one.
            AdmitStep::next,
            // Before the start, because a quota may refuse a new Job until the old ones are gone.
            CleanUpStep::next,
            // Last. The new Job is suspended, and passes the steps above in the next decisions.
            StartStep::next);

    private CronRules() {}

    /** The next action; empty if there is nothing to do now. */
    public static Optional<CronAction> decide(CronState state) {
        return decide(state, true);
    }

    /** The same; no Job is admitted unless {@code mayAdmit}, as while another cron job has the {@code concurrencyGroup}. */
    public static Optional<CronAction> decide(CronState state, boolean mayAdmit) {
        for (Rule step : STEPS) {
            CronAction action = step.next(state);
            if (action instanceof CronAction.Admit && !mayAdmit) {
                continue;
            }
            if (action != null) {
                return Optional.of(action);
            }
        }
        return Optional.empty();
    }

    /** The same for a cron job that is refused. Its active runs end as usual, and its times stay due, as in an outage. */
    public static Optional<CronAction> decideWithoutStarts(CronState state) {
        // Without the last step, which may also end an active run to replace it.
        for (Rule step : STEPS.subList(0, STEPS.size() - 1)) {
            CronAction action = step.next(state);
            if (action != null && !(action instanceof CronAction.Admit || action instanceof CronAction.Create)) {
                return Optional.of(action);
            }
        }
        return Optional.empty();
    }

    /** What to do when a quota of Jobs keeps refusing a new one: delete the oldest Job whose result is recorded. */
    public static Optional<CronAction> makeRoom(CronState state) {
        return Optional.ofNullable(CleanUpStep.makeRoom(state));
    }
}
