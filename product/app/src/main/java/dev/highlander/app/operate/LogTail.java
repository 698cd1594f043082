package dev.highlander.app.operate;

import dev.highlander.workloads.base.objects.Timestamps;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prints a log that is polled, from the second of its last line on, so that each line appears once. Lines carry their
 * times. Several may have the same, and those of standard output and standard error may be slightly out of order.
 */
final class LogTail {
    private static final int LONGEST_LINE = 1 << 20;
    private static final int REMEMBERED_CHARACTERS = 1 << 20;

    private final LinePrinter out;
    private final boolean timestamps;
    private final Unfinished unfinished;
    private Instant start = Instant.MIN;
    private Instant second = Instant.EPOCH;
    /** The lines of that second that were printed, and how often. */
    private final Map<String, Integer> printed = new HashMap<>();
    private long remembered;

    private LongLine longLine = LongLine.NONE;
    /** The first part of the line that is being printed, with its timestamp. */
    private String current = "";

    /** What happens to the text after a log's last line break. */
    enum Unfinished {
        PRINTED,
        /** Until the line or the log ends, so that no other line splits it. A line too long to keep in memory is printed anyway. */
        HELD_BACK
    }

    /** A long line is read in parts, and what happens to its first part happens to the others. */
    private enum LongLine {
        NONE, PRINTING, SKIPPING
    }

    LogTail(LinePrinter out, boolean timestamps, Unfinished unfinished) {
        this.out = out;
        this.timestamps = timestamps;
        this.unfinished = unfinished;
    }

    /** Prints a whole log. */
    static void printAll(InputStream log, PrintWriter out) throws IOException {
        readLines(log, line -> out.print(LinePrinter.withColours(line)));
    }

    /** Leaves out all lines before this time. Call it before the first reading. */
    void startAt(Instant time) {
        start = time;
        second = time.truncatedTo(ChronoUnit.SECONDS);
    }

    /** Leaves out all lines up to the end of this log. */
    void skip(InputStream log) throws IOException {
        readLines(log, line -> Timestamps.parse(line.split(" ", 2)[0]).ifPresent(time -> startAt(time.plusNanos(1))));
    }

    /** Whether a line with this timestamp is among those of the last second that were printed. */
    boolean hasPrinted(String stamp) {
        return printed.keySet().stream().anyMatch(line -> line.startsWith(stamp));
    }

    /** From when on the log is to be read; empty before the first line. */
    Optional<String> from() {
        return Optional.of(second).filter(Instant.EPOCH::isBefore).map(Instant::toString);
    }

    /** Prints the lines that no earlier reading has had. */
    void printNew(InputStream log) throws IOException {
        printNew(log, Instant.MAX);
    }

    /** The same, for the lines before some time. */
    void printNew(InputStream log, Instant end) throws IOException {
        read(log, end, false);
    }

    /** The same for a log that has ended, whose last line needs no line break. */
    void printLast(InputStream log, Instant end) throws IOException {
        read(log, end, true);
        if (longLine == LongLine.PRINTING) {
            endLine();
            out.flush();
        }
    }

    private void read(InputStream log, Instant end, boolean hasEnded) throws IOException {
        longLine = LongLine.NONE;
        Instant from = second;
        Map<String, Integer> repeats = new HashMap<>(printed);
        readLines(log, text -> {
            boolean ends = text.endsWith("\n");
            String part = ends ? text.substring(0, text.length() - 1) : text;
            boolean isUnfinished = !ends && !hasEnded && text.length() < LONGEST_LINE;
            if (isUnfinished && unfinished == Unfinished.HELD_BACK) {
                return;
            }
            if (longLine == LongLine.NONE) {
                // The time of an unfinished line moves on with each addition, and may never be before the end.
                boolean begun = isNew(part, from, isUnfinished ? Instant.MAX : end, repeats)
                        && beginLine(part, isUnfinished);
                longLine = begun ? LongLine.PRINTING : LongLine.SKIPPING;
            } else if (longLine == LongLine.PRINTING) {
                out.append(part);
            }
            if (ends) {
                if (longLine == LongLine.PRINTING) {
                    endLine();
                }
                longLine = LongLine.NONE;
            }
        });
        out.flush();
    }

    private boolean isNew(String line, Instant from, Instant end, Map<String, Integer> repeats) {
        Instant time = timeOf(line);
        if (time != null && (time.isBefore(start) || !time.isBefore(end) || time.isBefore(from))) {
            return false;
        }
        return !takeOne(repeats, line) && !takeOne(repeats, stampOf(line));
    }

    /** Returns false if one unfinished line would interrupt another, which would repeat both at each poll. */
    private boolean beginLine(String line, boolean isUnfinished) {
        String stamp = timeOf(line) == null ? "" : stampOf(line);
        String text = line.substring(stamp.length());
        if (isUnfinished && out.interrupts(text)) {
            return false;
        }
        out.begin(timestamps ? stamp : "", text);
        current = line;
        return true;
    }

    private void endLine() {
        out.end();
        Instant time = timeOf(current);
        if (time != null && time.truncatedTo(ChronoUnit.SECONDS).isAfter(second)) {
            second = time.truncatedTo(ChronoUnit.SECONDS);
            printed.clear();
            remembered = 0;
        }
        // One second can have hundreds of megabytes. The further lines are only counted, by their exact time.
        remembered += current.length();
        printed.merge(remembered > REMEMBERED_CHARACTERS ? stampOf(current) : current, 1, Integer::sum);
    }

    /** A line's first word, and the space after it. */
    private static String stampOf(String line) {
        return line.substring(0, line.indexOf(' ') + 1);
    }

    private static @Nullable Instant timeOf(String line) {
        return Timestamps.parse(stampOf(line).strip()).orElse(null);
    }

    private static boolean takeOne(Map<String, Integer> counts, String key) {
        return counts.containsKey(key) && counts.merge(key, -1, Integer::sum) >= 0;
    }

    /** Only a line feed ends a line: the text after a carriage return has no timestamp. */
    private static void readLines(InputStream log, Consumer<String> lines) throws IOException {
        try (Reader text = new BufferedReader(new InputStreamReader(log, StandardCharsets.UTF_8))) {
            StringBuilder line = new StringBuilder();
            for (int c = text.read(); c >= 0; c = text.read()) {
                line.append((char) c);
                if (c == '\n' || (line.length() >= LONGEST_LINE && !Character.isHighSurrogate((char) c))) {
                    lines.accept(line.toString());
                    line.setLength(0);
                }
            }
            if (!line.isEmpty()) {
                lines.accept(line.toString());
            }
        }
    }
}
