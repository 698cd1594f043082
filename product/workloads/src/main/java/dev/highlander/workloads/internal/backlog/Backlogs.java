package dev.highlander.workloads.internal.backlog;

import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.Backlog.Counts;
import dev.highlander.resources.custom.Backlog.Failure;
import dev.highlander.resources.custom.Backlog.Owed;
import dev.highlander.resources.custom.Backlog.Started;
import dev.highlander.resources.custom.RunHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        Set<Instant> started = backlog.started().stream().map(run -> Instant.parse(run.time()))
                .collect(Collectors.toSet());
        return time -> started.contains(time) || owed.stream().anyMatch(range -> range.contains(time));
    }

    /** Adds times of a schedule, which are in order and not pending. The counts of an idle backlog start again. */
    public static Backlog owe(Backlog backlog, List<Instant> times, TimeRange.Source source, boolean catchUp) {
        if (times.isEmpty()) {
            return backlog;
        }
        List<Owed> owed = new ArrayList<>(backlog.owed());
        // A new range goes on from the latest of its kind, if it follows straight on it.
        Optional<Owed> latest = owed.stream().filter(range -> range.catchUp() == catchUp).max(ORDER);
        latest.ifPresent(owed::remove);
        Optional<TimeRange> open = latest.map(TimeRange::of);
        int count = latest.map(Owed::count).orElse(0);
        for (Instant time : times) {
            TimeRange single = new TimeRange(time, time, source);
            Optional<TimeRange> joined = open.filter(range -> range.source().isSameAs(source))
                    .flatMap(range -> range.join(single));
            if (joined.isEmpty() && open.isPresent()) {
                owed.add(stored(open.get(), count, catchUp));
                count = 0;
            }
            open = Optional.of(joined.orElse(single));
            count++;
        }
        owed.add(stored(open.orElseThrow(), count, catchUp));
        return new Backlog(owed.stream().sorted(ORDER).toList(), backlog.started(), backlog.failures(),
                isIdle(backlog) ? Counts.ZERO : backlog.counts());
    }

    /** The first time of a range has a Job of that name. */
    public static Backlog start(Backlog backlog, Owed range, String job) {
        return track(without(backlog, range, List.of(Instant.parse(range.first())), 0),
                new Started(range.first(), job, range.expression(), range.timeZone(), false));
    }

    /** Waits for the result of a Job whose time is not owed. */
    public static Backlog track(Backlog backlog, Started run) {
        return new Backlog(backlog.owed(), Stream.concat(backlog.started().stream(), Stream.of(run)).toList(),
                backlog.failures(), backlog.counts());
    }

    /** Takes a success back, and waits for the result again. */
    public static Backlog reopen(Backlog backlog, Started run) {
        return track(new Backlog(backlog.owed(), backlog.started(), backlog.failures(),
                plus(backlog.counts(), -Math.min(1, backlog.counts().succeeded()), 0, 0, 0)), run);
    }

    /** Gives up the first times of a range. */
    public static Backlog miss(Backlog backlog, Owed range, List<Instant> times) {
        return without(backlog, range, times, times.size());
    }

    public static Backlog succeed(Backlog backlog, Started run) {
        return end(backlog, run, otherFailures(backlog, run).toList(), plus(backlog.counts(), 1, 0, 0, 0));
    }

    public static Backlog fail(Backlog backlog, Started run, String job, String error) {
        List<Failure> failures = Stream
                .concat(otherFailures(backlog, run), Stream.of(new Failure(run.time(), job, error))).toList();
        return end(backlog, run, failures.subList(Math.max(0, failures.size() - MAX_FAILURES), failures.size()),
                plus(backlog.counts(), 0, 1, 0, 0));
    }

    /** A cancelled time has no Job any more. */
    public static Backlog drop(Backlog backlog, Started run) {
        return end(backlog, run, backlog.failures(), plus(backlog.counts(), 0, 0, 1, 0));
    }

    /** Drops what is owed. Only the leader can tell whether a started time's Job runs, so those are marked. */
    public static Backlog cancel(Backlog backlog) {
        return new Backlog(List.of(),
                backlog.started().stream()
                        .map(run -> new Started(run.time(), run.job(), run.expression(), run.timeZone(), true))
                        .toList(),
                backlog.failures(), plus(backlog.counts(), 0, 0, waiting(backlog), 0));
    }

    /** Without the times after {@code now}, which only a clock that was ahead can have added. */
    public static Backlog upTo(Backlog backlog, Instant now) {
        return withOwed(backlog, backlog.owed().stream().flatMap(owed -> {
            TimeRange range = TimeRange.of(owed);
            List<Instant> past = range.times().takeWhile(time -> !time.isAfter(now)).toList();
            return past.isEmpty()
                    ? Stream.empty()
                    : Stream.of(stored(new TimeRange(range.first(), past.getLast(), range.source()), past.size(),
                            owed.catchUp()));
        }));
    }

    /** The cursor for another cluster, which gets no backlog. It is before the times that are being caught up, so that they are due there. */
    public static String sharedCursor(RunHistory history) {
        return behindCursor(history).map(owed -> TimeRange.of(owed).cursorBefore().toString())
                .orElse(history.schedule().cursor());
    }

    /** Without the times that {@link #sharedCursor} has left to another cluster. */
    public static RunHistory handedOver(RunHistory history) {
        Optional<Owed> shared = behindCursor(history);
        return history.with(withOwed(history.backlog(),
                history.backlog().owed().stream().filter(owed -> shared.filter(owed::equals).isEmpty())));
    }

    private static Optional<Owed> behindCursor(RunHistory history) {
        return history.backlog().owed().stream().filter(owed -> owed.catchUp()
                && owed.last().equals(history.schedule().cursor())
                && owed.expression().equals(history.schedule().expression())).findFirst();
    }

    private static Backlog without(Backlog backlog, Owed range, List<Instant> first, int missed) {
        Stream<Owed> rest = TimeRange.of(range).after(first.getLast())
                .map(left -> stored(left, range.count() - first.size(), range.catchUp())).stream();
        return new Backlog(
                Stream.concat(backlog.owed().stream().filter(other -> !other.equals(range)), rest).sorted(ORDER)
                        .toList(),
                backlog.started(), backlog.failures(), plus(backlog.counts(), 0, 0, 0, missed));
    }

    private static Backlog withOwed(Backlog backlog, Stream<Owed> owed) {
        return new Backlog(owed.toList(), backlog.started(), backlog.failures(), backlog.counts());
    }

    private static Backlog end(Backlog backlog, Started run, List<Failure> failures, Counts counts) {
        return new Backlog(backlog.owed(), backlog.started().stream().filter(other -> !other.equals(run)).toList(),
                failures, counts);
    }

    private static Stream<Failure> otherFailures(Backlog backlog, Started run) {
        return backlog.failures().stream().filter(failure -> !failure.time().equals(run.time()));
    }

    private static Counts plus(Counts counts, int succeeded, int failed, int cancelled, int missed) {
        return new Counts(counts.succeeded() + succeeded, counts.failed() + failed, counts.cancelled() + cancelled,
                counts.missed() + missed);
    }

    private static Owed stored(TimeRange range, int count, boolean catchUp) {
        return new Owed(range.first().toString(), range.last().toString(), count, range.source().expression(),
                range.source().zone().getId(), catchUp);
    }
}
