package dev.highlander.app.cli;

import dev.highlander.console.model.Spans;
import dev.highlander.cron.internal.TimeZones;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times for display. */
public final class Ages {
    private static final DateTimeFormatter LOCAL = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

    private Ages() {}

    /** How long ago an instant was, as {@code kubectl} prints it: {@code 45s}, {@code 12m}, {@code 5h}, {@code 3d}. */
    public static String since(String instant, Instant now) {
        if (instant.isEmpty() || instant.equals("null")) {
            return "-";
        }
        return Spans.age(Duration.between(Instant.parse(instant), now));
    }

    /** When an instant was, in this machine's time zone. */
    public static String local(String instant) {
        return LOCAL.format(TimeZones.local(Instant.parse(instant), ZoneId.systemDefault()));
    }
}
