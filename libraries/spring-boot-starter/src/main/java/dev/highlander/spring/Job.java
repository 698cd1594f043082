package dev.highlander.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The name and schedule of a {@link RunOnce} method. Spring does not tell a method which scheduled time it is called
 * for, so this class derives that time from the schedule. Thread-safe.
 */
final class Job {
    private static final Duration EARLIEST = Duration.ofMinutes(1);

    private final String name;
    private final List<Timetable> timetables;
    private final boolean atLeastOnce;
    private final RunLimits limits;
    private final Instant created;
    /** No call is expected for this time or an earlier one. Guarded by this. */
    private Instant passed;

    Job(String name, List<Timetable> timetables, boolean atLeastOnce, RunLimits limits, Instant now) {
        this.name = name;
        this.timetables = List.copyOf(timetables);
        this.atLeastOnce = atLeastOnce;
        this.limits = limits;
        this.created = now;
        this.passed = now;
    }

    String name() {
        return name;
    }

    boolean atLeastOnce() {
        return atLeastOnce;
    }

    /** Whether each of its schedules is {@code -}. */
    boolean isDisabled() {
        return timetables.isEmpty();
    }

    RunLimits limits() {
        return limits;
    }

    /** The pause between runs, if the job's only schedule is a {@code fixedDelay}. */
    Optional<Duration> delay() {
        return timetables.size() == 1 && timetables.getFirst() instanceof Timetable.Periodic periodic
                && periodic.isDelay()
                        ? Optional.of(Duration.ofMillis(periodic.millis()))
                        : Optional.empty();
    }

    /** Whether another reading of the same annotations has resolved their placeholders to the same values. */
    boolean hasSameSettings(Job other) {
        return name.equals(other.name) && fingerprint() == other.fingerprint() && limits.equals(other.limits);
    }

    /** A hash of the schedules. */
    long fingerprint() {
        CRC32 hash = new CRC32();
        timetables.stream().map(Timetable::definition).sorted().forEach(text -> hash.update(text.getBytes(UTF_8)));
        return hash.getValue();
    }

    boolean isScheduled(Instant time) {
        return latest(timetables, time).equals(Optional.of(time));
    }

    /** When this replica first saw the job. */
    Instant created() {
        return created;
    }

    Optional<Instant> next(Instant now) {
        return timetables.stream().flatMap(times -> times.next(now).stream()).min(Comparator.naturalOrder());
    }

    /** The last {@code limit} times after {@code after} and up to {@code until}, oldest first. A {@code fixedDelay} has none. */
    List<Instant> latestTimes(Instant after, Instant until, int limit) {
        List<Timetable> owing = timetables.stream()
                .filter(times -> !(times instanceof Timetable.Periodic periodic && periodic.isDelay())).toList();
        return Stream.iterate(latest(owing, until), time -> time.isPresent() && time.get().isAfter(after),
                time -> latest(owing, time.orElseThrow().minusMillis(1))).limit(limit).map(Optional::orElseThrow)
                .toList()
                .reversed();
    }

    private static Optional<Instant> latest(List<Timetable> timetables, Instant now) {
        return timetables.stream().flatMap(times -> times.latest(now).stream()).max(Comparator.naturalOrder());
    }

    /**
     * The time that a call is for: the latest scheduled one. But a timer may fire a little early by the wall clock, so if the latest has
     * had its call and the next is less than a tenth of the gap away, and less than a minute, it is the next.
     */
    synchronized Instant timeOfCall(Instant now) {
        Optional<Instant> latest = latest(timetables, now);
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
