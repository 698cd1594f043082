package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.io.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists on local disk the last log position that this server saw. A running server detects data loss in the database
 * directly; this file detects a loss that happened while all servers were down.
 *
 * <p>The file is written at most once a second, and on close. A stale position still detects any loss that reaches back
 * to it.
 */
final class LastSeen {
    private static final Logger LOG = LoggerFactory.getLogger(LastSeen.class);
    private static final long WRITE_INTERVAL_NANOS = 1_000_000_000;

    private final @Nullable Path file;
    private final LongSupplier clock;
    // Used by one thread at a time: the follower's, then the one that closes it.
    private @Nullable Position written;
    private long writtenAt;
    private boolean failing;

    /**
     * Uses the given file.
     *
     * @param file null to persist nothing
     * @param clock monotonic time in nanoseconds
     */
    LastSeen(@Nullable Path file, LongSupplier clock) {
        this.file = file;
        this.clock = clock;
    }

    /** Returns the saved position, or empty if the file is missing or unreadable. */
    Optional<Position> read() {
        if (file == null || !Files.exists(file)) {
            return Optional.empty();
        }
        try {
            List<String> words = List.of(Files.readString(file, StandardCharsets.US_ASCII).strip().split(" ", -1));
            if (words.size() == 2) {
                return Optional.of(new Position(new Revision(Long.parseLong(words.get(0))),
                        UUID.fromString(words.get(1))));
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("store=postgres event=unreadable file={}", file, e);
        }
        LOG.warn("store=postgres event=unreadable file={} what='lost changes would not be noticed at this start'",
                file);
        return Optional.empty();
    }

    /** Saves the position, unless the file was written less than a second ago. */
    void note(Position position) {
        if (!position.equals(written) && (written == null || clock.getAsLong() - writtenAt >= WRITE_INTERVAL_NANOS)) {
            write(position);
        }
    }

    /** Saves the position immediately. */
    void write(Position position) {
        if (file == null || position.equals(written)) {
            return;
        }
        try {
            AtomicFile.write(file, position.revision().value() + " " + position.batch() + "\n");
            written = position;
            writtenAt = clock.getAsLong();
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.warn(
                        "store=postgres event=not-written file={} reason='{}' what='the next start may not notice lost changes'",
                        file, e.toString());
            }
            failing = true;
        }
    }
}
