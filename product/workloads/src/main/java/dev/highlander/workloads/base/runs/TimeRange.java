package dev.highlander.workloads.base.runs;

import dev.highlander.cron.WallClockSchedule;
import dev.highlander.resources.custom.Backlog;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.stream.Stream;

/** A time, and those of a schedule that follow it up to {@code last}. It names its schedule, so an edit of the workload's changes no range. Pure. */
public record TimeRange(Instant first, Instant last, Source source) {
    /** A schedule with the text that it is stored as. */
    public record Source(String expression, ZoneId zone, WallClockSchedule schedule) {
        public Source(String expression, ZoneId zone) {
            this(expression, zone, new WallClockSchedule(expression, zone));
        }

        boolean isSameAs(Source other) {
            return expression.equals(other.expression) && zone.equals(other.zone);
        }

        /** The period of {@code @every}, which has no fixed times but counts from the one before. */
        public Optional<Duration> interval() {
            return expression.strip().startsWith("@every")
                    ? schedule.next(Instant.EPOCH).map(next -> Duration.between(Instant.EPOCH, next))
                    : Optional.empty();
        }
    }

    public static TimeRange of(Backlog.Owed owed) {
        return new TimeRange(Instant.parse(owed.first()), Instant.parse(owed.last()),
                new Source(owed.expression(), ZoneId.of(owed.timeZone())));
    }

    public boolean contains(Instant time) {
        return time.equals(first)
                || (time.isAfter(first) && !time.isAfter(last) && isNext(time.minusSeconds(1), time));
    }

    /** The command that runs its times, for a workload given as {@code NAMESPACE/NAME}. */
    public String backfillCommand(String workload) {
        return "highlander run " + workload + " --from " + first + " --to " + last;
    }

    /** Its times, oldest first. */
    public Stream<Instant> times() {
        return Stream.iterate(Optional.of(first), time -> time.filter(it -> !it.isAfter(last)).isPresent(),
                time -> time.flatMap(this::next)).flatMap(Optional::stream);
    }

    /** The part after a time that is not before the first. */
    Optional<TimeRange> after(Instant time) {
        return next(time).filter(next -> !next.isAfter(last)).map(next -> new TimeRange(next, last, source));
    }

    /** Both as one, if that has exactly the times of the two. */
    Optional<TimeRange> join(TimeRange later) {
        return isNext(last, later.first) && (later.first.equals(later.last) || source.isSameAs(later.source))
                ? Optional.of(new TimeRange(first, later.last, source))
                : Optional.empty();
    }

    /** A position in the schedule from which the first time is the next. */
    Instant cursorBefore() {
        return first.minus(source.interval().orElse(Duration.ofSeconds(1)));
    }

    private boolean isNext(Instant after, Instant time) {
        return next(after).filter(time::equals).isPresent();
    }

    private Optional<Instant> next(Instant after) {
        return source.schedule.next(source.interval()
                .map(period -> first.plus(period.multipliedBy(Duration.between(first, after).dividedBy(period))))
                .orElse(after));
    }
}
