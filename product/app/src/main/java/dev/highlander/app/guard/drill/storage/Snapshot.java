package dev.highlander.app.guard.drill.storage;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The records that the successor found in one read of the volume. Record N is in slot N modulo {@link #SLOTS}. */
record Snapshot(Set<Long> records) {
    static final int SLOTS = 128;
    private static final Pattern LINE = Pattern.compile("(?m)^records ([ \\d]*)\n");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    /** Parses the successor's log. */
    static List<Snapshot> parse(String log) {
        return LINE.matcher(log).results().map(line -> new Snapshot(NUMBER.matcher(line.group(1)).results()
                .map(number -> Long.parseLong(number.group())).collect(Collectors.toUnmodifiableSet()))).toList();
    }

    /** Whether a record is there, or a later one has taken its slot. */
    boolean covers(long number) {
        return records.stream().anyMatch(found -> found >= number && found % SLOTS == number % SLOTS);
    }
}
