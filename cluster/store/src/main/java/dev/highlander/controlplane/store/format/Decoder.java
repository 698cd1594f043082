package dev.highlander.controlplane.store.format;

import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.timeline.Root;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Decodes the output of {@link Encoder}. Every released format version has an implementation.
 *
 * <p>The caller verifies the checksum first. Input that is malformed despite that may cause any runtime exception.
 */
public interface Decoder {
    /**
     * Returns the decoder for a format version.
     *
     * @param path the file or table to name in error messages
     * @throws StoreException if the version is unknown
     */
    static Decoder of(int version, String path) {
        return switch (version) {
            case 1 -> new DecoderV1();
            default ->
                throw new StoreException(path + " has version " + version + " of the format, which is newer than "
                        + Encoder.VERSION + ", the newest one known here; start a newer Highlander on it");
        };
    }

    /** Returns a batch's first revision without advancing the buffer. */
    long firstRevision(ByteBuffer batch);

    /** The events of a batch, which must come right after the root. */
    Batch events(ByteBuffer batch, Root root);

    /**
     * The events of a batch.
     *
     * @param events the events
     * @param root the root that they lead to
     */
    record Batch(List<Event> events, Root root) {}

    /** The next event, which must come right after the root. */
    Event event(ByteBuffer events, Root root);

    /** The next entry of a snapshot. */
    Entry entry(ByteBuffer entries);

    /** Reads the entry count at the end of a snapshot. */
    long count(ByteBuffer end);
}
