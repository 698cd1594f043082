package dev.highlander.workloads.base.runs;

import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.Backlog.Counts;
import dev.highlander.resources.custom.Backlog.Failure;
import dev.highlander.resources.custom.Backlog.Owed;
import dev.highlander.resources.custom.Backlog.Started;
import dev.highlander.resources.custom.RunHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The transitions of a {@link Backlog}. A time is owed, then started, then succeeded or failed; or it is cancelled or missed. Pure. */
public final class Backlogs {
    /** The most times that one step adds, which bounds its work. */
    public static final int MAX_TIMES = 100_000;
    private static final int MAX_FAILURES = 1000;
    /** Catching up is the schedule's own work, so it goes before any backfill. */
    private static final Comparator<Owed> ORDER = Comparator.comparing((Owed owed) -> !owed.catchUp())
            .thenComparing(owed -> Instant.parse(owed.first()));

    private Backlogs() {}

    /** The range whose first time is the next to start. */
    public static Optional<Owed> next(Backlog backlog) {
        return backlog.owed().stream().min(ORDER);
    }

    /** How many times have not started. */
    public static int waiting(Backlog backlog) {
        return backlog.owed().stream().mapToInt(Owed::count).sum();
    }

    public static boolean isIdle(Backlog backlog) {
        return backlog.owed().isEmpty() && backlog.started().isEmpty();
    }

    /** Tells whether a time is owed or started. */
    public static Predicate<Instant> pending(Backlog backlog) {
        List<TimeRange> owed = backlog.owed().stream().map(TimeRange::of).toList();
        Set<Instant> started = new HashSet<>();
        for (Started run : backlog.started()) {
            started.add(Instant.parse(run.time()));
        }
        return time -> started.contains(time) || owed.stream().anyMatch(range -> range.contains(time));
    }

    /** Adds times of a schedule, which are in order and not pending. The counts of an idle backlog start again. */
    public static Backlog owe(Backlog backlog, List<Instant> times, TimeRange.Source source, boolean catchUp) {
        if (times.isEmpty()) {
            return backlog;
        }
        List<Owed> owed = new ArrayList<>(backlog.owed());
        // A new range goes on from the latest of its kind, if it follows straight on it.
        Owed latest = owed.stream().filter(range -> range.catchUp() == catchUp).max(ORDER).orElse(null);
        TimeRange open = null;
        int count = 0;
        if (latest != null) {
            owed.remove(latest);
            open = TimeRange.of(latest);
            count = latest.count();
        }
        for (Instant time : times) {
            TimeRange single = new TimeRange(time, time, source);
            Optional<TimeRange> joined = Optional.empty();
            if (open != null && open.source().isSameAs(source)) {
                joined = open.join(single);
            }
            if (open != null && joined.isEmpty()) {
                owed.add(toOwed(open, count, catchUp));
                count = 0;
            }
            open = joined.orElse(single);
            count++;
        }
        owed.add(toOwed(Objects.requireNonNull(open), count, catchUp));
        owed.sort(ORDER);
        Counts counts = isIdle(backlog) ? Counts.ZERO : backlog.counts();
        return new Backlog(List.copyOf(owed), backlog.started(), backlog.failures(), counts);
    }

    /** The first time of a range has a Job of that name. */
    public static Backlog start(Backlog backlog, Owed range, String job) {
        Backlog rest = removeFirstTimes(backlog, range, List.of(Instant.parse(range.first())), 0);
        Started run = new Started(range.first(), job, range.expression(), range.timeZone(), false);
        return track(rest, run);
    }

    /** Waits for the result of a Job whose time is not owed. */
    public static Backlog track(Backlog backlog, Started run) {
        List<Started> started = new ArrayList<>(backlog.started());
        started.add(run);
        return new Backlog(backlog.owed(), List.copyOf(started), backlog.failures(), backlog.counts());
    }

    /** Takes a success back, and waits for the result again. */
    public static Backlog reopen(Backlog backlog, Started run) {
        int takenBack = Math.min(1, backlog.counts().succeeded());
        Counts counts = plus(backlog.counts(), -takenBack, 0, 0, 0);
        return track(new Backlog(backlog.owed(), backlog.started(), backlog.failures(), counts), run);
    }

    /** Gives up the first times of a range. */
    public static Backlog miss(Backlog backlog, Owed range, List<Instant> times) {
        return removeFirstTimes(backlog, range, times, times.size());
    }

    public static Backlog succeed(Backlog backlog, Started run) {
        return end(backlog, run, otherFailures(backlog, run), plus(backlog.counts(), 1, 0, 0, 0));
    }

    public static Backlog fail(Backlog backlog, Started run, String job, String error) {
        List<Failure> failures = new ArrayList<>(otherFailures(backlog, run));
        failures.add(new Failure(run.time(), job, error));
        int excess = Math.max(0, failures.size() - MAX_FAILURES);
        List<Failure> newest = List.copyOf(failures.subList(excess, failures.size()));
        return end(backlog, run, newest, plus(backlog.counts(), 0, 1, 0, 0));
    }

    /** A cancelled time has no Job any more. */
    public static Backlog drop(Backlog backlog, Started run) {
        return end(backlog, run, backlog.failures(), plus(backlog.counts(), 0, 0, 1, 0));
    }

    /** Drops what is owed. Only the leader can tell whether a started time's Job runs, so those are marked. */
    public static Backlog cancel(Backlog backlog) {
        List<Started> marked = new ArrayList<>();
        for (Started run : backlog.started()) {
            marked.add(new Started(run.time(), run.job(), run.expression(), run.timeZone(), true));
        }
        Counts counts = plus(backlog.counts(), 0, 0, waiting(backlog), 0);
        return new Backlog(List.of(), List.copyOf(marked), backlog.failures(), counts);
    }

    /** Without the times after {@code now}, which only a clock that was ahead can have added. */
    public static Backlog upTo(Backlog backlog, Instant now) {
        List<Owed> kept = new ArrayList<>();
        for (Owed owed : backlog.owed()) {
            TimeRange range = TimeRange.of(owed);
            List<Instant> past = range.times().takeWhile(time -> !time.isAfter(now)).toList();
            if (!past.isEmpty()) {
                TimeRange shortened = new TimeRange(range.first(), past.getLast(), range.source());
                kept.add(toOwed(shortened, past.size(), owed.catchUp()));
            }
        }
        return withOwed(backlog, kept);
    }

    /** The cursor for another cluster, which gets no backlog. It is before the times that are being caught up, so that they are due there. */
    public static String sharedCursor(RunHistory history) {
        Owed catchUp = findCatchUpAtCursor(history);
        if (catchUp == null) {
            return history.schedule().cursor();
        }
        return TimeRange.of(catchUp).cursorBefore().toString();
    }

    /** Without the times that {@link #sharedCursor} has left to another cluster. */
    public static RunHistory handedOver(RunHistory history) {
        Owed shared = findCatchUpAtCursor(history);
        List<Owed> owed = new ArrayList<>(history.backlog().owed());
        owed.removeIf(range -> range.equals(shared));
        return history.with(withOwed(history.backlog(), owed));
    }

    private static @Nullable Owed findCatchUpAtCursor(RunHistory history) {
        RunHistory.Schedule schedule = history.schedule();
        for (Owed owed : history.backlog().owed()) {
            if (owed.catchUp() && owed.last().equals(schedule.cursor())
                    && owed.expression().equals(schedule.expression())) {
                return owed;
            }
        }
        return null;
    }

    private static Backlog removeFirstTimes(Backlog backlog, Owed range, List<Instant> first, int missed) {
        List<Owed> owed = new ArrayList<>(backlog.owed());
        owed.removeIf(range::equals);
        Optional<TimeRange> rest = TimeRange.of(range).after(first.getLast());
        if (rest.isPresent()) {
            owed.add(toOwed(rest.get(), range.count() - first.size(), range.catchUp()));
        }
        owed.sort(ORDER);
        Counts counts = plus(backlog.counts(), 0, 0, 0, missed);
        return new Backlog(List.copyOf(owed), backlog.started(), backlog.failures(), counts);
    }

    private static Backlog withOwed(Backlog backlog, List<Owed> owed) {
        return new Backlog(List.copyOf(owed), backlog.started(), backlog.failures(), backlog.counts());
    }

    private static Backlog end(Backlog backlog, Started run, List<Failure> failures, Counts counts) {
        List<Started> others = backlog.started().stream().filter(other -> !other.equals(run)).toList();
        return new Backlog(backlog.owed(), others, failures, counts);
    }

    private static List<Failure> otherFailures(Backlog backlog, Started run) {
        return backlog.failures().stream().filter(failure -> !failure.time().equals(run.time())).toList();
    }

    private static Counts plus(Counts counts, int succeeded, int failed, int cancelled, int missed) {
        return new Counts(counts.succeeded() + succeeded, counts.failed() + failed, counts.cancelled() + cancelled,
                counts.missed() + missed);
    }

    private static Owed toOwed(TimeRange range, int count, boolean catchUp) {
        return new Owed(range.first().toString(), range.last().toString(), count, range.source().expression(),
                range.source().zone().getId(), catchUp);
    }
}
