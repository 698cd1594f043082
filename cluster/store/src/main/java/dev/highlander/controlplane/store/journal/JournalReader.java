package dev.highlander.controlplane.store.journal;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.backup.Contents;
import dev.highlander.controlplane.store.format.Decoder;
import dev.highlander.controlplane.store.timeline.Root;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A read-only counterpart of {@link Recovery} that stops at the first corruption. If a store is writing concurrently,
 * the result includes at least the changes acknowledged before the read began.
 */
final class JournalReader {
    private final Volume volume;
    private final List<String> warnings = new ArrayList<>();
    private Root root = Root.EMPTY;

    private JournalReader(Volume volume) {
        this.volume = volume;
    }

    /**
     * Reads a volume.
     *
     * @throws java.nio.file.NoSuchFileException if a running store has removed a file after it was listed
     */
    static Contents read(Volume volume) throws IOException {
        JournalReader reader = new JournalReader(volume);
        String damage = reader.readAll();
        return new Contents(reader.root, damage, reader.warnings);
    }

    /** Returns a description of the corruption that stopped the read, or null. */
    private @Nullable String readAll() throws IOException {
        List<String> names = volume.names();
        for (Revision revision : SnapshotTaker.revisions(names, FileHeader.Kind.SNAPSHOT).reversed()) {
            try {
                root = Recovery.readSnapshot(volume, revision);
                break;
            } catch (CorruptFileException e) {
                warnings.add(String.valueOf(e.getMessage()));
            }
        }
        if (!warnings.isEmpty() && root.revision().equals(Revision.ZERO)) {
            // Recovery fails if all snapshots are corrupt, but the segments may still reach back to revision 1.
            String later = readSegments(names);
            return warnings.removeFirst() + (later == null ? "" : "; " + later);
        }
        return readSegments(names);
    }

    private @Nullable String readSegments(List<String> names) throws IOException {
        List<Revision> segments = Recovery.needed(SnapshotTaker.revisions(names, FileHeader.Kind.SEGMENT),
                root.revision());
        if (segments.isEmpty()) {
            return volume.path("") + " has no journal file";
        }
        for (Revision first : segments) {
            if (first.isAfter(root.revision().next())) {
                return "a file is missing in " + volume.path("") + ": the changes after revision " + root.revision()
                        + " up to " + first + " are in no file";
            }
            try {
                replay(first, first.equals(segments.getLast()));
            } catch (CorruptFileException e) {
                return e.getMessage();
            }
        }
        return null;
    }

    private void replay(Revision first, boolean isLast) throws IOException, CorruptFileException {
        String name = FileHeader.Kind.SEGMENT.fileName(first);
        String path = volume.path(name);
        try (Volume.OpenFile file = volume.open(name)) {
            FileHeader header = FileHeader.read(file, FileHeader.Kind.SEGMENT, first, path);
            Decoder decoder = Decoder.of(header.version(), path);
            FrameReader frames = new FrameReader(file, header);
            long offset = FileHeader.SIZE;
            Frame frame = frames.next();
            while (frame instanceof Frame.Whole(ByteBuffer payload, long end)) {
                try {
                    if (decoder.firstRevision(payload) > root.revision().value()) {
                        root = decoder.events(payload, root).root();
                    }
                } catch (RuntimeException e) {
                    throw new CorruptFileException(path, offset,
                            "the checksum is correct, but the batch is invalid: " + e);
                }
                offset = end;
                frame = frames.next();
            }
            if (frame instanceof Frame.Broken(long start, String what) && (!isLast
                    // If the frame is valid on a second read, the first one raced with its write.
                    || (frames.hasFrameAfter(start)
                            && !(new FrameReader(file, header).at(start) instanceof Frame.Whole)))) {
                throw new CorruptFileException(path, start, what);
            }
        }
    }
}
