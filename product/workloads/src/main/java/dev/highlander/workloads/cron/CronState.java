package dev.highlander.workloads.cron;

import dev.highlander.cron.WallClockSchedule;
import dev.highlander.resources.CatchUpPolicy;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything on which the runs of a cron job depend. The schedule is read from the CronJob, not from the workload, so that runs go on while the
 * workload's spec is invalid or unknown to the leader.
 *
 * @param runs its Jobs
 * @param interrupted uids of Jobs whose pod exited with 0 because it was told to stop
 * @param defaultZone the time zone of a schedule that names none
 */
public record CronState(CronJob cron, List<Run> runs, List<Pod> pods, RunHistory history, Set<String> interrupted,
        Instant now, ZoneId defaultZone) {

    /** How many due times are looked at together when all are caught up. */
    private static final int CATCH_UP_BATCH = 100;

    /** Orders the runs by their start. */
    public CronState {
        runs = runs.stream().sorted(Comparator.comparing(Run::startedAt).thenComparing(Run::name)).toList();
    }

    /** Whether the leader starts this CronJob's Jobs. Kubernetes does until the leader has taken it over. */
    public static boolean isScheduledByLeader(CronJob cron) {
        return !new MarkedObject(cron).annotation(Marks.SUSPENDED).isEmpty();
    }

    /** Whether the workload is suspended. */
    public static boolean isSuspended(CronJob cron) {
        return isScheduledByLeader(cron)
                ? new MarkedObject(cron).annotation(Marks.SUSPENDED).equals("true")
                : Boolean.TRUE.equals(cron.getSpec().getSuspend());
    }

    /** The next scheduled time in the future. */
    public Optional<Instant> nextTime() {
        List<Instant> due = due();
        return schedule(history.schedule())
                .flatMap(schedule -> schedule
                        .next(due.isEmpty() ? cursor() : due.size() == CATCH_UP_BATCH ? now : due.getLast()));
    }

    /** The runs that have neither succeeded nor failed. */
    public List<Run> unfinished() {
        return runs.stream().filter(run -> !run.finished()).toList();
    }

    /** Scheduled times that have come and are neither started nor missed, oldest first. */
    List<Instant> due() {
        return schedule(history.schedule()).map(schedule -> catchesUpAll()
                ? Stream.iterate(schedule.next(cursor()), time -> time.filter(due -> !due.isAfter(now)).isPresent(),
                        time -> time.flatMap(schedule::next))
                        .limit(CATCH_UP_BATCH).flatMap(Optional::stream).toList()
                : schedule.recent(cursor(), now)).orElse(List.of());
    }

    boolean catchesUpAll() {
        return new MarkedObject(cron).annotation(Marks.CATCH_UP).equals(CatchUpPolicy.All.name());
    }

    /** The unfinished runs without the queued backfills, which hold no other run up. */
    List<Run> active() {
        return unfinished().stream().filter(run -> !(run.isBackfill() && run.held())).toList();
    }

    /** A recorded time, unless a clock that was ahead has written it. */
    Instant plausible(@Nullable String time) {
        return Timestamps.parse(time).filter(parsed -> parsed.isBefore(now.plus(CronRules.MAX_CLOCK_SKEW)))
                .orElse(Instant.EPOCH);
    }

    Instant cursor() {
        return Timestamps.parse(history.schedule().cursor()).orElse(now);
    }

    Optional<WallClockSchedule> schedule(RunHistory.Schedule recorded) {
        return recorded.expression().isEmpty()
                ? Optional.empty()
                : Optional.of(new WallClockSchedule(recorded.expression(),
                        recorded.timeZone().isEmpty() ? defaultZone : ZoneId.of(recorded.timeZone())));
    }

    /** The time zone of the CronJob's schedule. */
    public ZoneId zone() {
        return Optional.ofNullable(cron.getSpec().getTimeZone()).map(ZoneId::of).orElse(defaultZone);
    }

    ConcurrencyPolicy policy() {
        return ConcurrencyPolicy.valueOf(cron.getSpec().getConcurrencyPolicy());
    }

    List<PodFacts> podsOf(Run run) {
        return pods.stream().filter(pod -> pod.hasOwnerReferenceFor(run.uid())).map(PodFacts::new).toList();
    }

    /** Whether a process of an earlier run may be alive, or may yet be started. */
    boolean busy() {
        return unfinished().stream().anyMatch(run -> !run.held())
                || pods.stream().anyMatch(pod -> !new PodFacts(pod).ended());
    }

    /** Whether the Job is complete only because its pod exited with 0 when it was told to stop. */
    boolean wasInterrupted(Run run) {
        return run.succeeded() && interrupted.contains(run.uid());
    }
}
