package dev.highlander.app.connect.registry;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Until when each registry has asked, by {@code Retry-After}, to get no request. A limit is the client's, so it holds for every image. Thread-safe. */
final class RateLimits {
    /** Docker Hub's window. A faulty header must not block a registry until the next restart. */
    private static final Duration LONGEST = Duration.ofHours(6);

    private final InstantSource clock;
    private final Map<String, Instant> retryAt = new ConcurrentHashMap<>();

    RateLimits(InstantSource clock) {
        this.clock = clock;
    }

    /** Takes the header of a 429: seconds or a date (RFC 9110, 10.2.3). */
    void record(String host, @Nullable String retryAfter) {
        Instant now = clock.instant();
        Instant latest = now.plus(LONGEST);
        Optional.ofNullable(retryAfter).flatMap(text -> parse(text.strip(), now))
                .ifPresent(at -> retryAt.put(host, at.isAfter(latest) ? latest : at));
    }

    /** When the registry may be asked again, rounded up to a second; empty if it may be now. */
    Optional<Instant> blockedUntil(String host) {
        return Optional.ofNullable(retryAt.get(host)).filter(clock.instant()::isBefore)
                .map(at -> at.plusSeconds(1).minusNanos(1).truncatedTo(ChronoUnit.SECONDS));
    }

    private static Optional<Instant> parse(String text, Instant now) {
        try {
            return Optional.of(text.matches("[0-9]{1,12}")
                    ? now.plusSeconds(Long.parseLong(text))
                    : DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty(); // as without the header
        }
    }
}
