package dev.highlander.controlplane.store.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The result of reading a frame at a file offset.
 *
 * <p>A frame consists of a marker (4 bytes, derived from the file's salt), the payload's length (4), a CRC32C of salt,
 * length and payload (4), and the payload. Each frame is one write and, in the journal, one batch. So only the last
 * frame can be torn, and its batch is then lost as a whole.
 */
sealed interface Frame {
    /** The bytes before the payload. */
    int HEADER = 12;

    /**
     * A valid frame.
     *
     * @param payload its payload; valid until the next frame is read
     * @param end its end offset
     */
    record Whole(ByteBuffer payload, long end) implements Frame {}

    /**
     * The end of the file, or the start of its zero-filled tail.
     *
     * @param offset the offset after the last frame
     */
    record End(long offset) implements Frame {}

    /**
     * A torn or corrupt frame.
     *
     * @param offset its start offset
     * @param what a description of the problem
     */
    record Broken(long offset, String what) implements Frame {}

    /** Fills in the first {@link #HEADER} bytes of a buffer whose remainder is the payload. */
    static void seal(ByteBuffer frame, FileHeader file) {
        int length = frame.limit() - HEADER;
        frame.putInt(0, file.marker());
        frame.putInt(4, length);
        frame.putInt(8, checksum(file, length, frame.duplicate().position(HEADER)));
    }

    static int checksum(FileHeader file, int length, ByteBuffer payload) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(12).putLong(file.salt()).putInt(length).flip());
        crc.update(payload);
        return (int) crc.getValue();
    }
}
