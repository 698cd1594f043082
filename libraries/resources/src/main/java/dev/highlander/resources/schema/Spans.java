package dev.highlander.resources.schema;

import dev.highlander.cron.internal.GoDuration;
import java.time.Duration;
import java.util.Optional;

/** Parses and formats durations in Go's notation: {@code 30s}, {@code 1h30m}, {@code 1.5s}. */
public final class Spans {
    private static final Duration LONGEST = Duration.ofDays(365);

    private Spans() {}

    /** Parses a duration; empty if it is malformed or longer than a year. */
    public static Optional<Duration> parse(String text) {
        // As the CRDs require, it has no sign and always a unit.
        return text.matches("[0-9].+")
                ? GoDuration.parse(text).filter(span -> span.compareTo(LONGEST) <= 0)
                : Optional.empty();
    }

    /** Formats a duration in its shortest form, such as {@code 1m30s}. */
    public static String format(Duration span) {
        if (span.isZero()) {
            return "0s";
        }
        StringBuilder text = new StringBuilder();
        append(text, span.toHours(), "h");
        append(text, span.toMinutesPart(), "m");
        append(text, span.toSecondsPart(), "s");
        append(text, span.toMillisPart(), "ms");
        append(text, span.toNanosPart() % 1_000_000, "ns");
        return text.toString();
    }

    private static void append(StringBuilder text, long amount, String unit) {
        if (amount != 0) {
            text.append(amount).append(unit);
        }
    }
}
