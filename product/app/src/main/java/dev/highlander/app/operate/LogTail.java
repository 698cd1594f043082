package dev.highlander.app.operate;

import java.util.Optional;

/**
 * Knows which lines of a log are new, when it is read again from the second on in which the last line was written.
 *
 * <p>Lines carry their times, and come in their order. Several may have the same.
 */
final class LogTail {
    private String last = "";
    /** How many lines of the time {@link #last} were seen before this reading, and in it. */
    private int seen;
    private int met;

    /** From when on the log is to be read; nothing before the first line. */
    Optional<String> from() {
        return last.isEmpty() ? Optional.empty() : Optional.of(last);
    }

    /** A reading begins. */
    void begin() {
        met = 0;
    }

    /** Whether a line was not there at the last reading. */
    boolean isNew(String line) {
        String time = time(line);
        int order = time.compareTo(last);
        if (order < 0) {
            return false;
        }
        if (order > 0) {
            last = time;
            seen = 1;
            met = 1;
            return true;
        }
        met++;
        if (met <= seen) {
            return false;
        }
        seen = met;
        return true;
    }

    /** The line as its writer wrote it. */
    static String text(String line) {
        int blank = line.indexOf(' ');
        return blank < 0 ? "" : line.substring(blank + 1);
    }

    private static String time(String line) {
        int blank = line.indexOf(' ');
        return blank < 0 ? line : line.substring(0, blank);
    }
}
