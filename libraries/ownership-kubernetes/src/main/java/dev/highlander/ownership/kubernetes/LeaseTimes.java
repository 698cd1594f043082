package dev.highlander.ownership.kubernetes;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the timestamps and the duration that are written to a Lease object. Candidates never compare the timestamps
 * with a clock, but each renewal must visibly change them.
 *
 * <p>client-go truncates timestamps to whole seconds ({@code metav1.Time}), so it would miss a second renewal within
 * the same second. Each renewal therefore moves the timestamp to another second. If a short TTL makes renewals more
 * frequent than that, the written duration is one second longer.
 */
final class LeaseTimes {
    /** With a TTL below this, renewals come about once a second or faster, and client-go cannot tell them apart. */
    private static final Duration SHORT = Duration.ofSeconds(4);
    private static final DateTimeFormatter MICRO_TIME = DateTimeFormatter
            .ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private LeaseTimes() {}

    /** Converts a TTL to {@code leaseDurationSeconds}. It is rounded up, and a short TTL gets an extra second. */
    static int seconds(Duration ttl) {
        long up = ttl.getSeconds() + (ttl.getNano() > 0 ? 1 : 0) + (ttl.compareTo(SHORT) < 0 ? 1 : 0);
        return (int) Math.min(up, Integer.MAX_VALUE);
    }

    /** An instant as Kubernetes' MicroTime. */
    static String text(Instant instant) {
        return MICRO_TIME.format(instant);
    }

    /**
     * Returns the {@code renewTime} of a renewal. It follows the wall clock, but is always later than the previous one.
     * Unless the TTL is short, it is also in another second.
     */
    static String renewal(@Nullable String before, Instant wall, Duration ttl) {
        Instant now = wall.truncatedTo(ChronoUnit.MICROS);
        Instant last = parse(before);
        if (last == null) {
            return text(now);
        }
        boolean seen = ttl.compareTo(SHORT) < 0 ? now.isAfter(last) : now.getEpochSecond() > last.getEpochSecond();
        return text(seen ? now : last.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1));
    }

    private static @Nullable Instant parse(@Nullable String text) {
        if (text == null) {
            return null;
        }
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeException ignored) {
            // Somebody else's; what follows it differs from it in any case.
            return null;
        }
    }
}
