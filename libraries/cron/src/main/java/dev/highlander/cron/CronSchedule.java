package dev.highlander.cron;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * When something is due, by a schedule as Kubernetes' cron jobs have it.
 *
 * <p>That is five fields (minute, hour, day of month, month, day of week), a macro such as {@code @daily}, or {@code @every} and a duration in
 * Go's notation. Days match when both their fields do if one of them is {@code *}, else when either does. Sunday is 0, not 7.
 */
public sealed interface CronSchedule permits FieldSchedule, IntervalSchedule {
    /** What the macros stand for. */
    Map<String, String> MACROS = Map.of("@yearly", "0 0 1 1 *", "@annually", "0 0 1 1 *", "@monthly", "0 0 1 * *",
            "@weekly", "0 0 * * 0", "@daily", "0 0 * * *", "@midnight", "0 0 * * *", "@hourly", "0 * * * *");

    /**
     * Reads a schedule.
     *
     * @throws IllegalArgumentException it is none; the message says why, for people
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

    /** The first time that is due after an instant; empty if there is none within ten years. */
    Optional<Instant> next(Instant after, ZoneId zone);

    /**
     * The last time that is due in a span.
     *
     * @param after the span's beginning, which does not belong to it; an interval counts from here
     * @param upTo the span's end, which does
     */
    Optional<Instant> last(Instant after, Instant upTo, ZoneId zone);

    /** How many times are due in a span as for {@link #last}, or {@code most} if there are more. */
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
        Matcher part = Pattern.compile("([0-9]+(?:\\.[0-9]+)?)(ns|us|µs|ms|s|m|h)").matcher(text);
        double nanos = 0;
        int end = 0;
        while (part.lookingAt()) {
            nanos += Double.parseDouble(part.group(1)) * switch (part.group(2).toLowerCase(Locale.ROOT)) {
                case "ns" -> 1;
                case "us", "µs" -> 1e3;
                case "ms" -> 1e6;
                case "s" -> 1e9;
                case "m" -> 60e9;
                default -> 3600e9;
            };
            end = part.end();
            part.region(end, text.length());
        }
        if (end == 0 || end < text.length()) {
            throw new IllegalArgumentException(
                    "failed to parse duration @every " + text + ": expected one such as 1h30m");
        }
        return Duration.ofNanos((long) nanos);
    }
}
