package dev.highlander.controlplane.store.journal;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.format.Decoder;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.controlplane.store.timeline.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores all acknowledged changes at startup, after a shutdown or a crash.
 * <ol>
 * <li>Delete temporary files.
 * <li>Load the newest valid snapshot.
 * <li>Replay the later segments, which must have no gaps.
 * <li>Truncate a torn write at the end of the last segment, and sync it before readers see its changes.
 * <li>Rename corrupt snapshots, so that they are not counted as fallbacks.
 * </ol>
 *
 * <p>Any other corruption fails startup, because continuing would lose acknowledged changes.
 */
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    private final Volume volume;
    private final StoreOptions options;
    private final List<String> damagedSnapshots = new ArrayList<>();

    private Recovery(Volume volume, StoreOptions options) {
        this.volume = volume;
        this.options = options;
    }

    /**
     * The recovered state.
     *
     * @param timeline the newest root, and the changes since the newest snapshot
     * @param segment the segment to append to
     * @param snapshotBytes the size of the newest snapshot, 0 if there is none
     * @param journalBytes the bytes of journal after it
     */
    record Found(Timeline timeline, FrameWriter segment, long snapshotBytes, long journalBytes) {}

    /**
     * Recovers a volume; an empty one is given its first segment.
     *
     * @throws StoreException if a file is damaged or missing; it says what to do
     */
    static Found run(Volume volume, StoreOptions options) throws IOException {
        return new Recovery(volume, options).run();
    }

    private Found run() throws IOException {
        for (String name : volume.names()) {
            if (name.endsWith(FrameWriter.UNFINISHED)) {
                volume.delete(name);
            }
        }
        List<String> names = volume.names();
        Root base = newestSnapshot(SnapshotTaker.revisions(names, FileHeader.Kind.SNAPSHOT));
        Timeline timeline = new Timeline(base, options);
        List<Revision> segments = needed(SnapshotTaker.revisions(names, FileHeader.Kind.SEGMENT), base.revision());
        requireComplete(segments, base.revision());
        FrameWriter last = null;
        long bytes = 0;
        for (int i = 0; i < segments.size(); i++) {
            boolean isLast = i == segments.size() - 1;
            FrameWriter end = replay(segments.get(i), timeline, isLast);
            bytes += end.position();
            if (isLast) {
                last = end;
            } else {
                end.close();
            }
        }
        for (String name : damagedSnapshots) {
            volume.rename(name, name + ".damaged");
        }
        volume.force();
        Root newest = timeline.newest();
        FrameWriter segment = last != null ? last : Journal.newSegment(volume, newest.revision().next());
        volume.markUsed();
        LOG.info("store recovered directory={} snapshot={} revision={} entries={}",
                volume.path(""), base.revision(), newest.revision(), newest.tree().size());
        return new Found(timeline, segment, snapshotSize(base.revision()), bytes);
    }

    private long snapshotSize(Revision revision) throws IOException {
        if (revision.equals(Revision.ZERO)) {
            return 0;
        }
        try (Volume.OpenFile file = volume.open(FileHeader.Kind.SNAPSHOT.fileName(revision))) {
            return file.size();
        }
    }

    private Root newestSnapshot(List<Revision> revisions) throws IOException {
        StoreException damaged = null;
        for (Revision revision : revisions.reversed()) {
            String name = FileHeader.Kind.SNAPSHOT.fileName(revision);
            try {
                return readSnapshot(volume, revision);
            } catch (CorruptFileException e) {
                damagedSnapshots.add(name);
                LOG.warn("skipped a corrupt snapshot: {}", e.getMessage());
                if (damaged == null) {
                    damaged = new StoreException(
                            e.getMessage() + ", and there is no intact older snapshot; " + advice(),
                            e);
                }
            }
        }
        if (damaged != null) {
            throw damaged;
        }
        return Root.EMPTY;
    }

    /** Reads a snapshot, and reports decoding errors as corruption. */
    static Root readSnapshot(Volume volume, Revision revision) throws IOException, CorruptFileException {
        try {
            return SnapshotFile.read(volume, revision);
        } catch (StoreException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new CorruptFileException(volume.path(FileHeader.Kind.SNAPSHOT.fileName(revision)), 0,
                    "it is invalid: " + e);
        }
    }

    /**
     * Returns the segments with changes after {@code base}: the last that starts at or before the next revision, and
     * all later ones.
     */
    static List<Revision> needed(List<Revision> segments, Revision base) {
        int first = segments.size();
        while (first > 0 && (first == segments.size() || segments.get(first).isAfter(base.next()))) {
            first--;
        }
        return segments.subList(first, segments.size());
    }

    private void requireComplete(List<Revision> needed, Revision base) {
        if (needed.isEmpty() && base.isAfter(Revision.ZERO)) {
            throw new StoreException(volume.path("") + " has a snapshot of revision " + base
                    + " but no journal file; " + advice());
        }
        if (needed.isEmpty() && volume.wasUsed()) {
            throw new StoreException(volume.path("")
                    + " has been used, but its journal files are gone; put them back and run"
                    + " \"highlander store repair\", or run \"highlander store restore FILE\", or remove that directory to start"
                    + " an empty cluster");
        }
        if (!needed.isEmpty() && needed.getFirst().isAfter(base.next())) {
            throw new StoreException("a file is missing in " + volume.path("") + ": the changes after revision " + base
                    + " up to " + needed.getFirst() + " are in no file; " + advice());
        }
    }

    /** Replays a segment into the timeline, and returns a writer positioned after its last frame. */
    private FrameWriter replay(Revision first, Timeline timeline, boolean isLast) throws IOException {
        String name = FileHeader.Kind.SEGMENT.fileName(first);
        String path = volume.path(name);
        Revision newest = timeline.newest().revision();
        if (first.isAfter(newest.next())) {
            throw new StoreException(path + " begins with revision " + first + ", but the files before it end with "
                    + newest + ": " + advice());
        }
        Volume.OpenFile file = volume.open(name);
        FrameWriter end = null;
        try {
            FileHeader header = FileHeader.read(file, FileHeader.Kind.SEGMENT, first, path);
            end = FrameWriter.resume(file, header, replayFrames(file, header, timeline, path, isLast));
            return end;
        } catch (CorruptFileException e) {
            throw new StoreException(e.getMessage() + "; " + advice(), e);
        } finally {
            if (end == null) {
                file.close();
            }
        }
    }

    private String advice() {
        return "the start is stopped because acknowledged changes would be lost. Move no file: restore "
                + volume.path("")
                + " from a backup with \"highlander store restore FILE --replace\", or keep all that precedes the damage with"
                + " \"highlander store repair\" (both with this --data-dir)";
    }

    private long replayFrames(Volume.OpenFile file, FileHeader header, Timeline timeline, String path, boolean isLast)
            throws IOException, CorruptFileException {
        Decoder decoder = Decoder.of(header.version(), path);
        FrameReader frames = new FrameReader(file, header);
        long offset = FileHeader.SIZE;
        long lastFrame = offset;
        while (true) {
            switch (frames.next()) {
                case Frame.Whole(ByteBuffer payload, long end) -> {
                    publish(decoder, payload, timeline, path, offset);
                    lastFrame = offset;
                    offset = end;
                }
                case Frame.End(long end) -> {
                    if (isLast) {
                        writeAgain(file, lastFrame, end);
                    }
                    return end;
                }
                case Frame.Broken(long start, String what) -> {
                    if (!isLast || frames.hasFrameAfter(start)) {
                        throw new CorruptFileException(path, start, what);
                    }
                    LOG.warn("truncated a torn write at the end of the journal file={} offset={} bytes={} reason={}",
                            path, start, file.size() - start, what);
                    file.truncate(start);
                    writeAgain(file, lastFrame, start);
                    return start;
                }
            }
        }
    }

    /**
     * Rewrites and syncs the last frame, which may have been read from cached pages whose fsync failed. The kernel
     * marks such pages clean, so a sync alone would skip them.
     */
    private static void writeAgain(Volume.OpenFile file, long from, long to) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(Math.toIntExact(to - from));
        file.read(frame, from);
        file.write(frame.flip(), from);
        file.force();
    }

    private void publish(Decoder decoder, ByteBuffer payload, Timeline timeline, String path, long offset)
            throws CorruptFileException {
        Root root = timeline.newest();
        try {
            if (decoder.firstRevision(payload) <= root.revision().value()) {
                // The snapshot already includes this batch.
                return;
            }
            Decoder.Batch batch = decoder.events(payload, root);
            timeline.publish(batch.events(), batch.root());
        } catch (RuntimeException e) {
            throw new CorruptFileException(path, offset, "the checksum is correct, but the batch is invalid: " + e);
        }
    }
}
