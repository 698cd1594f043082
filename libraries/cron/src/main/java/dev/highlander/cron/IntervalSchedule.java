package dev.highlander.cron;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * An {@code @every} schedule, which is due at a fixed interval of whole seconds. Time zones and daylight saving do not
 * affect it.
 */
record IntervalSchedule(Duration interval) implements CronSchedule {
    /** Rounds the interval down to whole seconds, with a minimum of one second. */
    IntervalSchedule {
        interval = Duration.ofSeconds(Math.max(1, interval.toSeconds()));
    }

    @Override
    public Optional<Instant> next(Instant after, ZoneId zone) {
        return Optional.of(after.truncatedTo(ChronoUnit.SECONDS).plus(interval));
    }

    @Override
    public Optional<Instant> last(Instant after, Instant upTo, ZoneId zone) {
        Instant from = after.truncatedTo(ChronoUnit.SECONDS);
        long times = Duration.between(from, upTo).dividedBy(interval);
        return times < 1 ? Optional.empty() : Optional.of(from.plus(interval.multipliedBy(times)));
    }
}
