package dev.highlander.controlplane.store.journal;

import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.format.Encoder;
import dev.highlander.controlplane.store.sequence.Log;
import dev.highlander.controlplane.store.timeline.Root;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The write-ahead log. Each batch is appended to a segment file as one frame, and synced before it is acknowledged.
 *
 * <p>Segments are preallocated with zeros, a chunk at a time. Syncing a file whose length has not changed saves a file
 * system transaction, which makes small batches about 50% faster.
 */
final class Journal implements Log {
    private static final int CHUNK = 512 * 1024;

    /** Never written to, so all journals share it. */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(CHUNK).asReadOnlyBuffer();

    private final Volume volume;
    private final StoreOptions options;
    private final Snapshots snapshots;
    private final Encoder encoder = new Encoder();

    private FrameWriter segment;

    /** The end of the segment's preallocated space. */
    private long reserved;
    /** Where the last acknowledged frame of the segment ends. */
    private long kept;

    /** The bytes written since the last snapshot started. */
    private long sinceSnapshot;

    /**
     * Continues at the end of a segment.
     *
     * @param sinceSnapshot the bytes of journal after the newest snapshot
     */
    Journal(Volume volume, StoreOptions options, Snapshots snapshots, FrameWriter segment, long sinceSnapshot) {
        this.volume = volume;
        this.options = options;
        this.snapshots = snapshots;
        this.segment = segment;
        this.reserved = segment.position();
        this.kept = segment.position();
        this.sinceSnapshot = sinceSnapshot;
    }

    /** Creates an empty segment that begins with a revision, durably. */
    static FrameWriter newSegment(Volume volume, Revision first) throws IOException {
        FrameWriter segment = FrameWriter.create(volume, FileHeader.Kind.SEGMENT, first);
        try {
            segment.force();
            segment.publish(volume);
        } catch (IOException | RuntimeException e) {
            segment.close();
            throw e;
        }
        return segment;
    }

    @Override
    public long append(List<Event> batch) throws IOException {
        encoder.reset(Frame.HEADER);
        encoder.batch(batch);
        int length = encoder.size();
        try {
            if (segment.position() > FileHeader.SIZE && segment.position() + length > options.segmentBytes()) {
                roll(batch.getFirst().revision());
            }
            write(length);
        } catch (IOException e) {
            // The operating system's message does not name the file.
            throw new IOException("writing " + volume.path(segment.name()) + ": " + e.getMessage(), e);
        }
        kept = segment.position();
        sinceSnapshot += length;
        return length;
    }

    @Override
    public void rollBack() throws IOException {
        segment.truncate(kept);
        reserved = kept;
    }

    /** Switches to a new segment: after a failed fsync, the old one's page cache may differ from the disk. */
    @Override
    public void reopen(Revision next) throws IOException {
        if (kept > FileHeader.SIZE) {
            roll(next);
        }
        // Checks that the disk has free space.
        reserve(kept);
        segment.force();
    }

    private void roll(Revision first) throws IOException {
        FrameWriter next = newSegment(volume, first);
        segment.close();
        segment = next;
        reserved = next.position();
        kept = next.position();
    }

    private void write(int length) throws IOException {
        long end = segment.position() + length;
        segment.append(encoder.written());
        if (end > reserved) {
            reserve(end);
        }
        segment.force();
    }

    private void reserve(long end) throws IOException {
        reserved = Math.max(end, Math.min(end + CHUNK, options.segmentBytes()));
        segment.reserve(ZEROS.duplicate().limit((int) (reserved - end)), end);
    }

    @Override
    public void published(Root root) {
        if (sinceSnapshot >= Math.max(options.snapshotBytes(), snapshots.newestBytes()) && snapshots.request(root)) {
            sinceSnapshot = 0;
        }
    }

    @Override
    public void close() {
        snapshots.close();
        segment.close();
        volume.close();
    }
}
