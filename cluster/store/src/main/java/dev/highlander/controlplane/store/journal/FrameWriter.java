package dev.highlander.controlplane.store.journal;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.format.Encoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;

/**
 * Appends frames to a file.
 *
 * <p>The file is created under a temporary name and renamed after its header has been synced, so a file with its final
 * name always has a complete header.
 */
final class FrameWriter implements AutoCloseable {
    /** The suffix of temporary file names. */
    static final String UNFINISHED = ".tmp";

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Volume.OpenFile file;
    private final FileHeader header;
    private long position;

    private FrameWriter(Volume.OpenFile file, FileHeader header, long position) {
        this.file = file;
        this.header = header;
        this.position = position;
    }

    /** Creates a file under its temporary name and writes its header, without syncing. */
    static FrameWriter create(Volume volume, FileHeader.Kind kind, Revision revision) throws IOException {
        FileHeader header = new FileHeader(kind, Encoder.VERSION, RANDOM.nextLong(), revision);
        Volume.OpenFile file = volume.create(kind.fileName(revision) + UNFINISHED);
        try {
            file.write(header.encode(), 0);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
        return new FrameWriter(file, header, FileHeader.SIZE);
    }

    /** Resumes writing at the end of a file's last valid frame. */
    static FrameWriter resume(Volume.OpenFile file, FileHeader header, long position) {
        return new FrameWriter(file, header, position);
    }

    /** Durably renames the file to its final name. Call {@link #force} first. */
    void publish(Volume volume) throws IOException {
        volume.rename(name() + UNFINISHED, name());
        volume.force();
    }

    /** Writes a frame, which is not durable until {@link #force}; the buffer begins with room for its header. */
    void append(ByteBuffer frame) throws IOException {
        Frame.seal(frame, header);
        int length = frame.remaining();
        file.write(frame, position);
        position += length;
    }

    /** Preallocates space with zeros, so that later appends do not change the file's length. */
    void reserve(ByteBuffer zeros, long at) throws IOException {
        file.write(zeros, at);
    }

    /** Durably truncates the file, and continues writing at its new end. */
    void truncate(long end) throws IOException {
        file.truncate(end);
        file.force();
        position = end;
    }

    void force() throws IOException {
        file.force();
    }

    /** Where the last frame ends. */
    long position() {
        return position;
    }

    /** The name of the file once it is published. */
    String name() {
        return header.kind().fileName(header.revision());
    }

    @Override
    public void close() {
        file.close();
    }
}
