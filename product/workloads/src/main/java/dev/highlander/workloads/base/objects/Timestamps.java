package dev.highlander.workloads.base.objects;

import dev.highlander.reconcile.internal.ParseCache;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** RFC 3339 times in objects, where a field may be absent or hold something else. */
public final class Timestamps {
    private static final ParseCache<String, Instant> PARSED = new ParseCache<>(1024,
            text -> OffsetDateTime.parse(text).toInstant());

    private Timestamps() {}

    /** The time; empty if the text is none. */
    public static Optional<Instant> parse(@Nullable String text) {
        try {
            return text == null || text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(PARSED.get(text));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /** The time, or one before all others. */
    public static Instant orEpoch(@Nullable String text) {
        return parse(text).orElse(Instant.EPOCH);
    }
}
