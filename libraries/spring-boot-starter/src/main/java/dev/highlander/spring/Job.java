package dev.highlander.spring;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A {@link RunOnce} method's name and times. Spring does not tell a method which time it is called for, so this works it out. Thread-safe. */
final class Job {
    private static final Duration EARLIEST = Duration.ofMinutes(1);

    private final String name;
    private final List<Timetable> timetables;
    private final boolean atLeastOnce;
    private final Instant created;
    /** No call is expected for this time or an earlier one. Guarded by this. */
    private Instant passed;

    Job(String name, List<Timetable> timetables, boolean atLeastOnce, Instant now) {
        this.name = name;
        this.timetables = List.copyOf(timetables);
        this.atLeastOnce = atLeastOnce;
        this.created = now;
        this.passed = now;
    }

    String name() {
        return name;
    }

    boolean atLeastOnce() {
        return atLeastOnce;
    }

    /** When this replica first saw the job. */
    Instant created() {
        return created;
    }

    Optional<Instant> next(Instant now) {
        return timetables.stream().flatMap(times -> times.next(now).stream()).min(Comparator.naturalOrder());
    }

    /** The last {@code limit} times after {@code after} and up to {@code until}, oldest first. */
    List<Instant> latestTimes(Instant after, Instant until, int limit) {
        return Stream.iterate(latest(until), time -> time.isPresent() && time.get().isAfter(after),
                time -> latest(time.orElseThrow().minusMillis(1))).limit(limit).map(Optional::orElseThrow).toList()
                .reversed();
    }

    private Optional<Instant> latest(Instant now) {
        return timetables.stream().flatMap(times -> times.latest(now).stream()).max(Comparator.naturalOrder());
    }

    /**
     * The time that a call is for: the latest scheduled one. But a timer may fire a little early by the wall clock, so if the latest has
     * had its call and the next is less than a tenth of the gap away, and less than a minute, it is the next.
     */
    synchronized Instant timeOfCall(Instant now) {
        Optional<Instant> latest = latest(now);
        Optional<Instant> next = next(now);
        // Without any time the schedule is disabled, and each direct call counts by itself.
        Instant time = latest.orElse(now);
        if (next.isPresent() && !time.isAfter(passed)) {
            Duration early = Duration.between(now, next.get());
            if (early.compareTo(EARLIEST) < 0
                    && early.multipliedBy(10).compareTo(Duration.between(time, next.get())) < 0) {
                time = next.get();
            }
        }
        passed = time;
        return time;
    }
}
