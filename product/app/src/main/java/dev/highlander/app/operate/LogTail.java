package dev.highlander.app.operate;

import dev.highlander.app.cli.Printable;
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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Prints a log that is polled, from the second of its last line on, so that each line appears once. Lines carry their
 * times. Several may have the same, and those of standard output and standard error may be slightly out of order.
 */
final class LogTail {
    private static final Pattern COLOUR_OR_RETURN = Pattern.compile("\\e\\[[0-9;:]*[mK]|\\r");
    private static final int LONGEST_LINE = 1 << 20;
    private static final int REMEMBERED_CHARACTERS = 1 << 20;

    private final PrintWriter out;
    private final boolean timestamps;
    private Instant start = Instant.MIN;
    private Instant second = Instant.EPOCH;
    /** The lines of that second that were printed, and how often. */
    private final Map<String, Integer> printed = new HashMap<>();
    private long remembered;
    private LongLine longLine = LongLine.NONE;

    /** A long line is read in parts, and what happens to its first part happens to the others. */
    private enum LongLine {
        NONE, PRINTING, SKIPPING
    }

    LogTail(PrintWriter out, boolean timestamps) {
        this.out = out;
        this.timestamps = timestamps;
    }

    /** Prints a whole log. */
    static void printAll(InputStream log, PrintWriter out) throws IOException {
        readLines(log, line -> out.print(withColours(line)));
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
        longLine = LongLine.NONE;
        Instant from = second;
        Map<String, Integer> repeats = new HashMap<>(printed);
        readLines(log, text -> {
            boolean goesOn = text.length() >= LONGEST_LINE && !text.endsWith("\n");
            String line = text.endsWith("\n") ? text.substring(0, text.length() - 1) : text;
            String shown = switch (longLine) {
                case NONE -> takeNew(line, from, end, repeats);
                case PRINTING -> line;
                case SKIPPING -> null;
            };
            if (shown != null) {
                out.print(withColours(shown) + (goesOn ? "" : "\n"));
            }
            longLine = !goesOn ? LongLine.NONE : shown == null ? LongLine.SKIPPING : LongLine.PRINTING;
        });
        if (longLine == LongLine.PRINTING) {
            out.print('\n');
        }
        out.flush();
    }

    /** Notes a line as printed, and returns what to print of it; null if it is not new. */
    private @Nullable String takeNew(String line, Instant from, Instant end, Map<String, Integer> repeats) {
        int space = line.indexOf(' ');
        Optional<Instant> exact = Timestamps.parse(line.substring(0, Math.max(0, space)));
        Instant time = exact.orElse(second).truncatedTo(ChronoUnit.SECONDS);
        String stamp = line.substring(0, space + 1);
        if (exact.isPresent() && (exact.get().isBefore(start) || !exact.get().isBefore(end))) {
            return null;
        }
        if (time.isBefore(from) || takeOne(repeats, line) || takeOne(repeats, stamp)) {
            return null;
        }
        if (time.isAfter(second)) {
            second = time;
            printed.clear();
            remembered = 0;
        }
        // One second can have hundreds of megabytes. The further lines are only counted, by their exact time.
        remembered += line.length();
        printed.merge(remembered > REMEMBERED_CHARACTERS ? stamp : line, 1, Integer::sum);
        return timestamps || exact.isEmpty() ? line : line.substring(space + 1);
    }

    private static boolean takeOne(Map<String, Integer> counts, String key) {
        return counts.containsKey(key) && counts.merge(key, -1, Integer::sum) >= 0;
    }

    /** Keeps colours and progress bars, and escapes whatever else could steer a terminal. */
    private static String withColours(String text) {
        String[] parts = COLOUR_OR_RETURN.splitWithDelimiters(text, -1);
        return IntStream.range(0, parts.length).mapToObj(i -> i % 2 == 0 ? Printable.text(parts[i]) : parts[i])
                .collect(Collectors.joining());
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
