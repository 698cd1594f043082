package dev.highlander.controlplane.node.logs;

import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * Splits raw output into log entries. Lines longer than {@link #LONGEST} become several partial entries, as in other
 * runtimes.
 */
public final class LineCutter {
    /** Longest text of an entry in bytes. */
    public static final int LONGEST = 16 * 1024;

    private LineCutter() {}

    /**
     * Adds the complete lines in a chunk of output to a log.
     *
     * @param last whether this is the final chunk, so that an unterminated line is added too
     * @return the number of bytes consumed
     */
    public static int cut(byte[] raw, int length, boolean last, boolean error, Instant time, LogWriter log) {
        int from = 0;
        for (int i = 0; i < length; i++) {
            if (raw[i] == '\n') {
                log.add(time, error, true, raw, from, i - from);
                from = i + 1;
            } else if (i - from + 1 == LONGEST) {
                // The line may end exactly here; its end is then an entry without text, which reads back the same.
                log.add(time, error, false, raw, from, LONGEST);
                from = i + 1;
            }
        }
        if (last && from < length) {
            log.add(time, error, true, raw, from, length - from);
            from = length;
        }
        return from;
    }

    /** Returns the entry for the beginning of a line. */
    public static byte[] partialEntry(byte[] raw, int from, int to, boolean error, Instant time) {
        byte[] head = LogEntry.head(time, error, false);
        return ByteBuffer.allocate(head.length + to - from + 1).put(head).put(raw, from, to - from).put((byte) '\n')
                .array();
    }
}
