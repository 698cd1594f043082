package dev.highlander.controlplane.node.logs;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The query options of the {@code log} subresource.
 *
 * @param follow stream until the container exits
 * @param previous read the previous attempt's log
 * @param timestamps prefix each line with its timestamp
 * @param since only lines written at or after this time
 * @param tail at most this many of the last lines; not negative
 * @param limitBytes stop after this many bytes; positive
 */
public record LogOptions(boolean follow, boolean previous, boolean timestamps, Optional<Instant> since,
        OptionalLong tail,
        OptionalLong limitBytes) {
    /** The whole log, without timestamps. */
    public static final LogOptions ALL = new LogOptions(false, false, false, Optional.empty(), OptionalLong.empty(),
            OptionalLong.empty());

    public LogOptions {
        if (tail.isPresent() && tail.getAsLong() < 0) {
            throw new IllegalArgumentException("tailLines must be greater than or equal to 0");
        }
        if (limitBytes.isPresent() && limitBytes.getAsLong() < 1) {
            throw new IllegalArgumentException("limitBytes must be greater than 0");
        }
    }

    /** Returns a copy that follows the log. */
    public LogOptions following() {
        return new LogOptions(true, previous, timestamps, since, tail, limitBytes);
    }

    /** Returns a copy for the previous attempt. */
    public LogOptions ofPrevious() {
        return new LogOptions(follow, true, timestamps, since, tail, limitBytes);
    }

    /** Returns a copy with timestamps. */
    public LogOptions withTimestamps() {
        return new LogOptions(follow, previous, true, since, tail, limitBytes);
    }

    /** Returns a copy that starts at the given time. */
    public LogOptions since(Instant time) {
        return new LogOptions(follow, previous, timestamps, Optional.of(time), tail, limitBytes);
    }

    /** Returns a copy with {@code tailLines} set. */
    public LogOptions lastLines(long lines) {
        return new LogOptions(follow, previous, timestamps, since, OptionalLong.of(lines), limitBytes);
    }

    /** Returns a copy with {@code limitBytes} set. */
    public LogOptions firstBytes(long bytes) {
        return new LogOptions(follow, previous, timestamps, since, tail, OptionalLong.of(bytes));
    }
}
