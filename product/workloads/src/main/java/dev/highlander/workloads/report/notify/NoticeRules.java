package dev.highlander.workloads.report.notify;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.api.LogTail;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.guard.lease.FailoverCause;
import dev.highlander.workloads.report.notify.Observation.Health;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a workload with its mark. Each type of problem is reported once, and the recovery when the last problem has ended. No I/O of its own. */
final class NoticeRules {
    private static final long DAY = Duration.ofDays(1).toSeconds();
    private static final long GROUP_WAIT = Duration.ofHours(1).toSeconds();
    /** How long a recovery or a blocked failover must last to count. */
    private static final long SETTLE = 30;
    /** So many crashes within the window are a loop, as for the alert HighlanderWorkloadCrashing. */
    private static final int LOOP_CRASHES = 4;
    private static final long LOOP_WINDOW = Duration.ofHours(1).toSeconds();
    /** A loop has not ended before the longest restart delay has passed. */
    private static final long LOOP_QUIET = Duration.ofMinutes(5).toSeconds();
    /** A job that fails so soon after its recovery is flapping, until it has not failed for as long. */
    private static final long FLAP_WINDOW = Duration.ofHours(1).toSeconds();
    private static final Set<String> PLANNED_HANDOVERS = Set.of(FailoverCause.RELEASED.text(),
            FailoverCause.SWITCHOVER.text(), FailoverCause.DRILL.text());

    private final WorkloadMark mark;
    private final Observation seen;
    private final long horizon;
    private final long now;
    private final List<Notice> open;
    private final List<Notice> changes = new ArrayList<>();
    private final List<Notice> pings = new ArrayList<>();
    private long recovered;
    private long flapped;
    private OutputThrottle output;

    record Result(WorkloadMark mark, List<Notice> changes, List<Notice> pings) {}

    private NoticeRules(WorkloadMark mark, Observation seen, long enabled, long now) {
        this.mark = mark;
        this.seen = seen;
        this.horizon = Math.max(enabled, now - DAY);
        this.now = now;
        this.open = new ArrayList<>(mark.open());
        this.recovered = mark.recovered();
        this.flapped = mark.flapped();
        this.output = mark.output();
    }

    /** Problems that had ended before notifications were {@code enabled}, or over a day ago, are not reported. */
    static Result apply(WorkloadMark mark, Observation seen, Duration unhealthyAfter, long enabled, long now) {
        return new NoticeRules(mark, seen, enabled, now).evaluate(unhealthyAfter.toSeconds());
    }

    /** The same for a problem of the server. {@code cause} is null while there is none. */
    static Result apply(WorkloadMark mark, ServerProblem problem, @Nullable String cause, long now) {
        Observation seen = new Observation("", cause == null ? Health.HEALTHY : Health.UNHEALTHY,
                requireNonNullElse(cause, ""), List.of(),
                Observation.Missed.NONE, Observation.Crashes.NONE, GuardStatus.NONE, false, "");
        NoticeRules rules = new NoticeRules(mark, seen, now, now);
        if (problem == ServerProblem.CHANGES_LOST && cause != null) {
            // A second loss gives up other times, so it is reported too.
            String latest = Notice.of(problem.type, "", now, cause, "").cause();
            rules.open.removeIf(earlier -> !earlier.cause().equals(latest));
        }
        long since = rules.healthSince();
        if (cause != null && now - since >= problem.delay().toSeconds()) {
            rules.raise(problem.type, since, cause);
            rules.remind();
        } else if (cause == null && now - since >= SETTLE) {
            rules.resolve(since, problem.recovery, problem.type);
        }
        return rules.result(since, 0, List.of());
    }

    private Result evaluate(long unhealthyAfter) {
        long since = healthSince();
        List<Long> crashes = Stream.concat(mark.crashes().stream(), seen.crashes().times().stream()).distinct()
                .filter(time -> now - time <= LOOP_WINDOW || isOpen(NoticeType.CrashLoop))
                .sorted(Comparator.reverseOrder())
                .limit(LOOP_CRASHES).toList();
        long failover = seconds(seen.guard().lastFailoverTime());
        checkSchedule();
        checkRuns();
        checkFlapping();
        if (seen.health() != Health.SUSPENDED) {
            checkCrashes(crashes, since);
            checkFailover(failover);
            checkHealth(since, unhealthyAfter);
            remind();
        }
        return result(since, failover, crashes);
    }

    private long healthSince() {
        return seen.health() == mark.health() && mark.healthSince() > 0 ? mark.healthSince() : now;
    }

    private Result result(long since, long failover, List<Long> crashes) {
        long reported = changes.isEmpty() ? mark.reported() : now;
        // Output is no problem that lasts, so it does not put off a reminder.
        OutputThrottle throttled = output.release(now, changes::add);
        return new Result(new WorkloadMark(List.copyOf(open), open.isEmpty() ? 0 : reported, seen.health(),
                open.isEmpty() && seen.health() == Health.HEALTHY ? 0 : since, mark.runs().after(seen.runs()),
                Math.max(mark.missed(), seen.missed().time()), Math.max(mark.failover(), failover), crashes, recovered,
                flapped, throttled), changes, pings);
    }

    private void checkSchedule() {
        long time = seen.missed().time();
        if (time > mark.missed() && (time >= horizon || seen.missed().current())) {
            String backfill = seen.missed().backfill();
            String cause = backfill.isEmpty()
                    ? "no run started for the scheduled time " + Instant.ofEpochSecond(time)
                    : "times before this leader took over were possibly missed, because the job has no record;"
                            + " if they did not run, use `" + backfill + "`";
            Notice missed = Notice.of(NoticeType.RunMissed, seen.workload(), time, cause, "");
            String activeRun = seen.missed().activeRun();
            raise(activeRun.isEmpty() ? missed : missed.withRemark("run " + activeRun + " had not ended"));
        }
    }

    private void checkRuns() {
        List<RecordedRun> ended = seen.runs().stream().filter(mark.runs()::isNew)
                .filter(run -> run.result() != RunResult.Stopped)
                .filter(run -> run.result() != RunResult.Interrupted || seen.health() != Health.SUSPENDED)
                .sorted(Comparator.comparingLong(run -> seconds(run.finishedAt()))).toList();
        for (RecordedRun run : ended) {
            Notice notice = noticeOf(run);
            if (notice.time() >= horizon) {
                pings.add(notice);
            }
            if (run.result() == RunResult.Succeeded) {
                runSucceeded(notice);
                checkOutput(run, notice.time());
                if (!seen.missed().current() && seconds(run.startedAt()) > seen.missed().time()) {
                    resolve(notice.time(), notice.cause(), NoticeType.RunMissed);
                }
            } else if (notice.time() >= horizon || run.equals(ended.getLast())) {
                runFailed(notice);
            }
        }
    }

    private void checkOutput(RecordedRun run, long time) {
        if (!seen.notifyOnOutput() || time < horizon || run.attempts().isEmpty()) {
            return;
        }
        Attempt last = run.attempts().getLast();
        if (LogTail.mayHavePrinted(last)) {
            String job = seen.workload().substring(seen.workload().indexOf('/') + 1);
            output = output.add(withAuthor(Notice.of(NoticeType.RunOutput, seen.workload(), time,
                    "run " + run.name()
                            + (LogTail.isUnread(last)
                                    ? " succeeded, but its output could not be checked"
                                    : " succeeded with output")
                            + "; see `highlander logs " + job + " --run " + run.name()
                            + "`",
                    last.output()).on(last.server()), run));
        }
    }

    private void runSucceeded(Notice success) {
        if (isOpen(NoticeType.RunFailed) || isOpen(NoticeType.RunTimedOut)) {
            recovered = success.time();
        }
        if (flapped == 0) {
            resolve(success.time(), success.cause(), NoticeType.RunFailed, NoticeType.RunTimedOut);
        }
    }

    private void runFailed(Notice failure) {
        if (flapped > 0) {
            flapped = failure.time();
            remember(failure);
        } else if (recovered > 0 && failure.time() - recovered < FLAP_WINDOW) {
            flapped = failure.time();
            raise(failure.withRemark(
                    "the job is flapping, so its recovery is reported only after an hour without a failure"));
        } else {
            raise(failure);
        }
        recovered = 0;
    }

    private void checkFlapping() {
        if (flapped > 0 && recovered > 0 && now - flapped >= FLAP_WINDOW) {
            recovered = Math.max(recovered, flapped + FLAP_WINDOW);
            flapped = 0;
            resolve(recovered, "its last run succeeded, and none has failed for an hour", NoticeType.RunFailed,
                    NoticeType.RunTimedOut);
        }
    }

    private Notice noticeOf(RecordedRun run) {
        NoticeType failure = run.result() == RunResult.TimedOut ? NoticeType.RunTimedOut : NoticeType.RunFailed;
        boolean failed = run.result().isFailure();
        Notice notice = Notice
                .of(failed ? failure : NoticeType.RunSucceeded, seen.workload(), seconds(run.finishedAt()),
                        "run " + run.name() + (failed ? ": " + run.message() : " succeeded"),
                        run.attempts().reversed().stream().map(Attempt::output).filter(output -> !output.isEmpty())
                                .findFirst()
                                .orElse(""))
                .on(run.attempts().isEmpty() ? "" : run.attempts().getLast().server());
        return withAuthor(notice, run);
    }

    private static Notice withAuthor(Notice notice, RecordedRun run) {
        return run.startedBy().isEmpty()
                ? notice
                : notice.withRemark("started by " + PlainText.clean(run.startedBy()).replace('\n', ' '));
    }

    private void checkCrashes(List<Long> newestFirst, long since) {
        boolean recent = !newestFirst.isEmpty() && now - newestFirst.getFirst() < quietTime(newestFirst);
        if (seen.health() == Health.COMPLETED) {
            resolve(since, "it has completed", NoticeType.values());
        } else if (recent && seen.health() != Health.GAVE_UP && !mark.crashes().contains(newestFirst.getFirst())
                && Math.max(newestFirst.size(), seen.crashes().inRow()) >= LOOP_CRASHES) {
            raiseWithOutput(NoticeType.CrashLoop, newestFirst.getFirst(),
                    seen.crashes().cause().isEmpty() ? seen.cause() : seen.crashes().cause());
        } else if (!recent && seen.health() == Health.HEALTHY && now - since >= LOOP_QUIET) {
            resolve(since, "it has stopped crashing", NoticeType.CrashLoop);
        }
    }

    /** Twice the mean time between the crashes, so that a slow loop does not recover after each. */
    private static long quietTime(List<Long> newestFirst) {
        long mean = (newestFirst.getFirst() - newestFirst.getLast()) / Math.max(1, newestFirst.size() - 1);
        return Math.clamp(2 * mean, LOOP_QUIET, LOOP_WINDOW);
    }

    private void checkFailover(long time) {
        GuardStatus guard = seen.guard();
        if (time > mark.failover() && time >= horizon && !PLANNED_HANDOVERS.contains(guard.lastFailoverCause())
                && !isOpen(NoticeType.CrashLoop)) {
            raise(NoticeType.Failover, time, "its lease changed hands (" + guard.lastFailoverCause() + ")"
                    + (guard.holder().isEmpty() ? "" : "; the holder is " + guard.holder()));
        }
    }

    private void checkHealth(long since, long unhealthyAfter) {
        long lasted = now - since;
        switch (seen.health()) {
            case GAVE_UP -> raiseWithOutput(NoticeType.GaveUp, since, seen.cause());
            case FAILOVER_BLOCKED -> {
                if (lasted >= SETTLE) {
                    raise(NoticeType.FailoverBlocked, since, seen.cause());
                }
            }
            case RUN_STUCK -> {
                if (lasted >= Math.min(SETTLE, unhealthyAfter)) {
                    raise(NoticeType.RunStuck, since, seen.cause());
                }
            }
            case UNHEALTHY, WAITING_FOR_GROUP -> {
                long limit = seen.health() == Health.UNHEALTHY ? unhealthyAfter : Math.max(unhealthyAfter, GROUP_WAIT);
                // Any other open problem has already said that the workload does not work.
                if (lasted >= limit && open.stream().allMatch(problem -> problem.type() == NoticeType.Failover)) {
                    raise(NoticeType.Unhealthy, since, seen.cause());
                }
            }
            case HEALTHY -> {
                if (lasted >= SETTLE) {
                    resolve(since, "it is healthy again", NoticeType.Unhealthy, NoticeType.GaveUp,
                            NoticeType.RunStuck, NoticeType.FailoverBlocked, NoticeType.Failover);
                }
            }
            case COMPLETED, SUSPENDED -> {
            }
        }
    }

    private void remind() {
        if (!open.isEmpty() && changes.isEmpty() && now - mark.reported() >= DAY) {
            Notice last = open.getLast();
            String cause = last.type().isIncident() || seen.health() == Health.HEALTHY ? last.cause() : seen.cause();
            changes.add(Notice.of(NoticeType.Reminder, seen.workload(), now,
                    last.type().label + " at " + Instant.ofEpochSecond(last.time()) + ": " + cause, ""));
        }
    }

    private void raiseWithOutput(NoticeType type, long time, String cause) {
        raise(Notice.of(type, seen.workload(), time, cause, isOpen(type) ? "" : seen.crashes().output().get())
                .on(seen.server()));
    }

    private void raise(NoticeType type, long time, String cause) {
        raise(Notice.of(type, seen.workload(), time, cause, "").on(seen.server()));
    }

    private void raise(Notice problem) {
        if (!isOpen(problem.type())) {
            changes.add(problem);
            remember(problem);
        } else if (problem.type().isIncident()) {
            remember(problem);
        }
    }

    /** Replaces an earlier problem of its type, so that a reminder has the latest. */
    private void remember(Notice problem) {
        open.removeIf(earlier -> earlier.type() == problem.type());
        open.add(problem.withoutOutput());
    }

    private void resolve(long time, String cause, NoticeType... types) {
        if (open.removeIf(problem -> List.of(types).contains(problem.type())) && open.isEmpty()) {
            changes.add(Notice.of(NoticeType.Recovered, seen.workload(), time, cause, ""));
        }
    }

    private boolean isOpen(NoticeType type) {
        return open.stream().anyMatch(problem -> problem.type() == type);
    }

    private static long seconds(String time) {
        return Timestamps.orEpoch(time).getEpochSecond();
    }
}
