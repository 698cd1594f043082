package dev.highlander.cron.internal;

import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.util.function.Function;

/**
 * Provides the rules of time zones. By default they come from the JDK, and are only as recent as that. A process can
 * switch to the operating system's zone files instead, which affects the whole JVM. Thread-safe.
 */
public final class TimeZones {
    private static volatile Function<ZoneId, ZoneRules> source = ZoneId::getRules;

    private TimeZones() {}

    /** From now on, uses the files that {@code date} and cron use. */
    public static void useMachineFiles() {
        String directory = System.getenv().getOrDefault("TZDIR", "");
        source = new ZoneFiles(Path.of(directory.isEmpty() ? "/usr/share/zoneinfo" : directory))::rules;
    }

    public static ZoneRules rules(ZoneId zone) {
        return source.apply(zone);
    }

    /** What a clock in the zone shows at an instant. */
    public static OffsetDateTime local(Instant instant, ZoneId zone) {
        return instant.atOffset(rules(zone).getOffset(instant));
    }

    /** The instant of a local time. In a gap or an overlap, the offset before the change counts. */
    public static Instant instant(LocalDateTime local, ZoneId zone) {
        return local.toInstant(rules(zone).getOffset(local));
    }
}
