package dev.highlander.cron;

import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.cron.internal.TimeZones;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A schedule in a time zone on which every time of day is due exactly once, also when daylight saving time begins or
 * ends.
 *
 * <ul>
 * <li>A time that occurs twice is due at its first occurrence.
 * <li>A time that is skipped is due just after the change, one second later for each minute of the gap, so that times
 *     stay distinct and in order.
 * <li>A schedule that matches every hour, and {@code @every}, follow elapsed time and ignore the change.
 * </ul>
 */
public final class WallClockSchedule {
    /** Longer than any daylight saving shift. */
    private static final Duration MARGIN = Duration.ofHours(3);

    private final CronSchedule schedule;
    private final ZoneId zone;
    private final boolean followsElapsedTime;

    /**
     * Parses a schedule, in which Sunday may be 0 or 7.
     *
     * @throws IllegalArgumentException as {@link CronSchedule#parse}
     */
    public WallClockSchedule(String expression, ZoneId zone) {
        this.schedule = CronSchedule.parse(CrontabSyntax.forKubernetes(expression));
        this.zone = zone;
        this.followsElapsedTime = TimeZones.rules(zone).isFixedOffset() || schedule instanceof IntervalSchedule
                || matchesEveryHour(CrontabSyntax.forKubernetes(expression));
    }

    /** Returns the first due time after an instant, if there is one. */
    public Optional<Instant> next(Instant after) {
        Optional<Instant> next = schedule.next(after, zone);
        if (followsElapsedTime) {
            return next;
        }
        while (next.filter(this::isSecondOccurrence).isPresent()) {
            next = schedule.next(next.orElseThrow(), zone);
        }
        return next.map(regular -> skippedBetween(after, regular).orElse(regular));
    }

    /**
     * Returns the scheduled times in {@code (after, upTo]}, oldest first. For a long period it returns only the latest
     * ones, which cover at least three hours and two scheduled times.
     */
    public List<Instant> recent(Instant after, Instant upTo) {
        Instant from = upTo;
        for (int i = 0; i < 3 && from.isAfter(after); i++) {
            from = schedule.last(after, from.minus(MARGIN), zone).orElse(after);
        }
        List<Instant> times = new ArrayList<>();
        for (Optional<Instant> due = next(from); due.isPresent() && !due.get().isAfter(upTo); due = next(due.get())) {
            times.add(due.get());
        }
        return times;
    }

    private static boolean matchesEveryHour(String expression) {
        String hours = CronSchedule.MACROS.getOrDefault(expression, expression).strip().split("\\s+", -1)[1];
        return CronSchedule.parse("0 " + hours + " * * *").count(Instant.EPOCH, Instant.EPOCH.plus(Duration.ofDays(1)),
                ZoneOffset.UTC, 24) == 24;
    }

    private boolean isSecondOccurrence(Instant time) {
        return TimeZones.instant(TimeZones.local(time, zone).toLocalDateTime(), zone).isBefore(time);
    }

    private Optional<Instant> skippedBetween(Instant after, Instant before) {
        ZoneRules rules = TimeZones.rules(zone);
        ZoneOffsetTransition change = rules.nextTransition(after.minus(MARGIN));
        for (; change != null
                && change.getInstant().isBefore(before); change = rules.nextTransition(change.getInstant())) {
            Instant start = change.getInstant();
            Instant end = start.plus(change.getDuration()); // before the start where clocks go back
            Optional<Instant> skipped = schedule.next(start.minusSeconds(1), change.getOffsetBefore());
            for (; skipped.isPresent()
                    && skipped.get().isBefore(end); skipped = schedule.next(skipped.get(), change.getOffsetBefore())) {
                Instant due = start.plusSeconds(1 + Duration.between(start, skipped.get()).toMinutes());
                if (due.isAfter(after) && due.isBefore(before)) {
                    return Optional.of(due);
                }
            }
        }
        return Optional.empty();
    }
}
