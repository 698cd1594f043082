package dev.highlander.host;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies the archived log of one attempt of a host program. All fields are encoded in the name of the log's
 * directory on the node.
 *
 * @param run empty for a worker
 * @param restart how many attempts its pod had made before
 */
public record ArchivedLog(Instant startedAt, String run, String pod, String podUid, int restart) {
    /** Annotation of a pod whose run is not named after its Job, because it began in an earlier one. */
    public static final String RUN_ANNOTATION = "highlander.plexobject.io/run";
    /** A node sends this after a log, so that a reader can tell the end from a lost connection. */
    public static final byte END = 0;
    private static final Pattern FOLDER = Pattern
            .compile("([0-9]{13})_([-a-z0-9.]{0,63})_([-a-z0-9.]{1,120})_([-a-z0-9]{1,36})_([0-9]{1,9})");

    /** Empty for any other name, and so for one with a slash. */
    public static Optional<ArchivedLog> parse(String folder) {
        Matcher parts = FOLDER.matcher(folder);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(new ArchivedLog(Instant.ofEpochMilli(Long.parseLong(parts.group(1))), parts.group(2),
                parts.group(3), parts.group(4),
                Integer.parseInt(parts.group(5))));
    }

    /** These names sort by time. */
    public String folder() {
        return String.format(Locale.ROOT, "%013d_%s_%s_%s_%d", startedAt.toEpochMilli(), run, pod, podUid, restart);
    }

    /** As in the history of runs. */
    public String attemptId() {
        return podUid + "/" + restart;
    }
}
