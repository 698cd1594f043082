package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Revision;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The place in the log that this server has last seen, on its own disk. A server that runs notices by itself when the database has lost
 * changes; this is for the case that all servers were down.
 *
 * <p>Written once a second at most and at the end. An older place is as good, as long as the lost changes are older than that.
 */
final class LastSeen {
    private static final Logger LOG = LoggerFactory.getLogger(LastSeen.class);
    private static final long BETWEEN_WRITES_NANOS = 1_000_000_000;

    private final @Nullable Path file;
    private final LongSupplier clock;
    // Used by one thread at a time: the follower's, then who closes it.
    private @Nullable Position written;
    private long writtenAt;
    private boolean failing;

    /**
     * In a file.
     *
     * @param file null to remember nothing
     * @param clock monotonic time in nanoseconds
     */
    LastSeen(@Nullable Path file, LongSupplier clock) {
        this.file = file;
        this.clock = clock;
    }

    /** What was written before; empty if there is nothing, or nothing that can be read. */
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

    /** Remembers a place, unless the last one was written a moment ago. */
    void note(Position position) {
        if (!position.equals(written) && (written == null || clock.getAsLong() - writtenAt >= BETWEEN_WRITES_NANOS)) {
            write(position);
        }
    }

    /** Remembers a place now. */
    void write(Position position) {
        if (file == null || position.equals(written)) {
            return;
        }
        try {
            Path next = file.resolveSibling(file.getFileName() + ".new");
            Files.writeString(next, position.revision().value() + " " + position.batch() + "\n",
                    StandardCharsets.US_ASCII);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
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
