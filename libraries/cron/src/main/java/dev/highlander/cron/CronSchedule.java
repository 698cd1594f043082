package dev.highlander.cron;

import dev.highlander.cron.internal.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;

/**
 * A schedule in the syntax of a Kubernetes CronJob.
 *
 * <p>It is either five fields (minute, hour, day of month, month, day of week), a macro such as {@code @daily}, or
 * {@code @every} with a Go duration. If either day field is {@code *}, both must match; otherwise one match is enough.
 * Sunday is 0, not 7.
 *
 * <pre>{@code
 * CronSchedule weekdays = CronSchedule.parse("0 9 * * MON-FRI");
 * Optional<Instant> next = weekdays.next(clock.instant(), ZoneId.of("Europe/Berlin"));
 * }</pre>
 */
public sealed interface CronSchedule permits FieldSchedule, IntervalSchedule {
    /** The five-field expression of each macro. */
    Map<String, String> MACROS = Map.of("@yearly", "0 0 1 1 *", "@annually", "0 0 1 1 *", "@monthly", "0 0 1 * *",
            "@weekly", "0 0 * * 0", "@daily", "0 0 * * *", "@midnight", "0 0 * * *", "@hourly", "0 * * * *");

    /**
     * Parses a schedule.
     *
     * @throws IllegalArgumentException if it is invalid; the message is suitable for users
     */
    static CronSchedule parse(String text) {
        if (!text.startsWith("@")) {
            return FieldSchedule.parse(text);
        }
        if (text.startsWith("@every ")) {
            return new IntervalSchedule(duration(text.substring("@every ".length())));
        }
        String fields = MACROS.get(text);
        if (fields == null) {
            throw new IllegalArgumentException("unrecognized descriptor: " + text);
        }
        return FieldSchedule.parse(fields);
    }

    /** Returns the first scheduled time after an instant, or empty if there is none within ten years. */
    Optional<Instant> next(Instant after, ZoneId zone);

    /**
     * Returns the last scheduled time in a period.
     *
     * @param after the exclusive start, from which an {@code @every} interval counts
     * @param upTo the inclusive end
     */
    Optional<Instant> last(Instant after, Instant upTo, ZoneId zone);

    /**
     * Returns the number of scheduled times in a period, defined as for {@link #last}, up to a limit of {@code most}.
     */
    default int count(Instant after, Instant upTo, ZoneId zone, int most) {
        int count = 0;
        Optional<Instant> due = next(after, zone);
        while (count < most && due.isPresent() && !due.get().isAfter(upTo)) {
            count++;
            due = next(due.get(), zone);
        }
        return count;
    }

    private static Duration duration(String text) {
        return GoDuration.parse(text).orElseThrow(() -> new IllegalArgumentException(
                "failed to parse duration @every " + text + ": expected one such as 1h30m"));
    }
}
