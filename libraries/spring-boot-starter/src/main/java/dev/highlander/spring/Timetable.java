package dev.highlander.spring;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;
import org.springframework.scheduling.support.CronExpression;

/** The scheduled times of one {@code @Scheduled} annotation, which are the same on every replica. */
sealed interface Timetable {
    /** The latest time that is not after the given one, if there has been one. */
    Optional<Instant> latest(Instant now);

    /** The first time after the given one, if there will be one. */
    Optional<Instant> next(Instant now);

    /** A text that is the same for the same times, on every replica. */
    String definition();

    /** The times of a cron expression. */
    record Cron(CronExpression expression, ZoneId zone) implements Timetable {
        /** The longest gap that a cron expression can have is that between two leap days on the same weekday, 40 years. */
        private static final Duration LONGEST_GAP = Duration.ofDays(2 * 41 * 366);

        /** The expression can only look forward, so look back twice as far each time until it finds something. */
        @Override
        public Optional<Instant> latest(Instant now) {
            for (Duration back = Duration.ofSeconds(1); back.compareTo(LONGEST_GAP) < 0; back = back.multipliedBy(2)) {
                Optional<Instant> found = Optional.empty();
                for (Optional<Instant> time = next(now.minus(back)); time.isPresent()
                        && !time.get().isAfter(now); time = next(time.get())) {
                    found = time;
                }
                if (found.isPresent()) {
                    return found;
                }
            }
            return Optional.empty();
        }

        @Override
        public Optional<Instant> next(Instant now) {
            return Optional.ofNullable(expression.next(now.atZone(zone))).map(ZonedDateTime::toInstant);
        }

        @Override
        public String definition() {
            return expression + " " + zone.normalized().getId();
        }
    }

    /**
     * The multiples of a period since 1970: replicas start at different moments, so their own timers have no times in common.
     *
     * @param isDelay whether the period is a pause between runs, so that one without a run has not been missed
     */
    record Periodic(long millis, boolean isDelay) implements Timetable {
        @Override
        public String definition() {
            return (isDelay ? "delay " : "rate ") + millis;
        }

        @Override
        public Optional<Instant> latest(Instant now) {
            return Optional.of(Instant.ofEpochMilli(now.toEpochMilli() / millis * millis));
        }

        @Override
        public Optional<Instant> next(Instant now) {
            return latest(now).map(time -> time.plusMillis(millis));
        }
    }
}
