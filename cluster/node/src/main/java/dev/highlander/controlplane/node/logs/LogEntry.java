package dev.highlander.controlplane.node.logs;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;

/**
 * The CRI log format: {@code TIME stdout|stderr F|P TEXT}, where P marks a partial line that continues in the stream's
 * next entry. Timestamps always have nine fractional digits, so the text starts at a fixed offset and times compare
 * bytewise.
 */
final class LogEntry {
    /** The length of the timestamp, in bytes. */
    static final int TIME_LENGTH = 30;
    /** The length of the header in bytes, which is the offset of the text. */
    static final int HEAD_LENGTH = TIME_LENGTH + " stdout F ".length();

    private static final DateTimeFormatter FORM = DateTimeFormatter
            .ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private LogEntry() {}

    /** Formats an entry's header. */
    static byte[] head(Instant time, boolean error, boolean whole) {
        String head = FORM.format(time) + (error ? " stderr " : " stdout ") + (whole ? "F " : "P ");
        return head.getBytes(StandardCharsets.US_ASCII);
    }

    /** Formats a timestamp. */
    static byte[] time(Instant time) {
        return FORM.format(time).getBytes(StandardCharsets.US_ASCII);
    }

    /** Whether a line has a valid header. It may not, if a full disk or an editor truncated it. */
    static boolean is(byte[] line, int from, int length) {
        return length >= HEAD_LENGTH && line[from + TIME_LENGTH - 1] == 'Z' && line[from + TIME_LENGTH] == ' ';
    }

    /** Whether the line ends with this entry. */
    static boolean whole(byte[] line, int from) {
        return line[from + HEAD_LENGTH - 2] == 'F';
    }

    /** Whether the entry was written before a time, given as {@link #time}. */
    static boolean before(byte[] line, int from, byte[] time) {
        return Arrays.compare(line, from, from + TIME_LENGTH, time, 0, TIME_LENGTH) < 0;
    }
}
