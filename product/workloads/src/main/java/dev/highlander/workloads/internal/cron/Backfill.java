package dev.highlander.workloads.internal.cron;

import dev.highlander.cron.WallClockSchedule;
import dev.highlander.workloads.cron.CronState;
import dev.highlander.workloads.cron.Run;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The Jobs that make up for past times of a cron job. Pure.
 *
 * @param skipped how many times of the range need no Job, because they have succeeded, run or wait
 */
public record Backfill(List<Job> jobs, int skipped) {
    private static final int MAX_JOBS = 100;
    private static final int MAX_TIMES = 100_000;

    /**
     * The backfill for the scheduled times from {@code from} to {@code to}, both included.
     *
     * @param force whether times that have succeeded run again
     * @throws IllegalArgumentException if the range is unusable; the message completes a sentence about the workload
     */
    public static Backfill of(CronState state, Instant from, Instant to, boolean force) {
        Predicate<Instant> succeeded = SucceededTimes.contains(state.history().succeeded());
        Map<Instant, List<String>> results = new HashMap<>();
        state.runs().stream().map(Run::summary)
                .forEach(run -> run.scheduledAt()
                        .ifPresent(time -> results.computeIfAbsent(time, _ -> new ArrayList<>()).add(run.result())));
        // The scheduler has yet to run or miss the times after its cursor.
        Instant cursor = CronState.isSuspended(state.cron())
                ? state.now()
                : Timestamps.parse(state.history().schedule().cursor()).orElse(state.now());
        List<Instant> times = times(state, from, to);
        List<Instant> open = times.stream().filter(time -> {
            List<String> known = results.getOrDefault(time, List.of());
            return !time.isAfter(cursor) && !known.contains("Waiting") && !known.contains("Running")
                    && (force || !(known.contains("Succeeded") || succeeded.test(time)));
        }).toList();
        if (open.size() > MAX_JOBS) {
            throw new IllegalArgumentException("has " + open.size() + " times to run from " + from + " to " + to
                    + "; one request takes " + MAX_JOBS
                    + ", so end it at " + open.get(MAX_JOBS - 1));
        }
        Set<String> taken = state.runs().stream().map(Run::name).collect(Collectors.toSet());
        return new Backfill(
                open.stream()
                        .map(time -> IntStream.range(0, Character.MAX_RADIX)
                                .mapToObj(attempt -> Run.backfill(state.cron(), time, attempt))
                                .filter(job -> !taken.contains(job.getMetadata().getName())).findFirst()
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "has too many finished Jobs for " + time + "; delete some")))
                        .toList(),
                times.size() - open.size());
    }

    private static List<Instant> times(CronState state, Instant from, Instant to) {
        String expression = state.cron().getSpec().getSchedule();
        if (to.isBefore(from) || to.isAfter(state.now())) {
            throw new IllegalArgumentException(
                    "cannot be backfilled up to " + to + "; expected a time from " + from + " up to now");
        }
        if (expression.strip().startsWith("@every")) {
            throw new IllegalArgumentException("has the schedule `" + expression
                    + "`, which has no fixed times to backfill; use a cron expression");
        }
        WallClockSchedule schedule = new WallClockSchedule(expression, state.zone());
        Optional<Instant> first = schedule.next(from.minusNanos(1));
        List<Instant> times = Stream
                .iterate(first, time -> time.filter(due -> !due.isAfter(to)).isPresent(),
                        time -> time.flatMap(schedule::next))
                .limit(MAX_TIMES).flatMap(Optional::stream).toList();
        if (times.isEmpty()) {
            throw new IllegalArgumentException("has no scheduled time "
                    + (from.equals(to) ? "at " + from : "from " + from + " to " + to) + "; its schedule is `"
                    + expression + "`" + first.map(next -> ", and the next time after that is " + next).orElse(""));
        }
        if (times.size() == MAX_TIMES) {
            throw new IllegalArgumentException("has " + MAX_TIMES + " or more scheduled times from " + from + " to "
                    + to + "; give a shorter range");
        }
        return times;
    }
}
