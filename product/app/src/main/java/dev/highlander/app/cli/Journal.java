package dev.highlander.app.cli;

import ch.qos.logback.classic.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Gives a line its priority if it goes to systemd's journal, which removes the prefix; see sd-daemon(3). */
public final class Journal {
    private static final boolean HAS_OUTPUT = isJournal(1);
    private static final boolean HAS_ERROR = isJournal(2);

    private Journal() {}

    /** The prefix of a warning on standard output. */
    public static String warningPrefix() {
        return HAS_OUTPUT ? prefix(Level.WARN) : "";
    }

    /** The prefix of a log line on standard error. */
    public static String logPrefix(Level level) {
        return HAS_ERROR ? prefix(level) : "";
    }

    private static String prefix(Level level) {
        return switch (level.toInt()) {
            case Level.ERROR_INT -> "<3>";
            case Level.WARN_INT -> "<4>";
            case Level.INFO_INT -> "<6>";
            default -> "<7>";
        };
    }

    /** A process whose output is redirected still inherits the variable, so its device and inode must match. */
    private static boolean isJournal(int descriptor) {
        String stream = System.getenv("JOURNAL_STREAM");
        if (stream == null) {
            return false;
        }
        try {
            Map<String, Object> file = Files.readAttributes(Path.of("/proc/self/fd/" + descriptor), "unix:dev,ino");
            return stream.equals(file.get("dev") + ":" + file.get("ino"));
        } catch (IOException _) {
            return false; // The descriptor is closed.
        }
    }
}
