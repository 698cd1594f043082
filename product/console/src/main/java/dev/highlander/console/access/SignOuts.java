package dev.highlander.console.access;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The sessions that have ended. Each key stands for one session, for a token, or for {@link #ALL}, and ends those of its
 * sessions that were opened up to its time. Two copies are merged by taking the later time of each key.
 *
 * <p>No entry expires, so a wrong clock revives no session. Instead the oldest are folded into {@code ALL}.
 *
 * @param times in epoch milliseconds
 */
record SignOuts(Map<String, Long> times) {
    static final SignOuts NONE = new SignOuts(Map.of());
    static final int MAX_ENTRIES = 500;

    private static final String ALL = "all";
    private static final Pattern ENTRY = Pattern.compile("(\\S+)=([0-9]{1,18})");

    static SignOuts parse(String text) {
        Map<String, Long> times = new HashMap<>();
        ENTRY.matcher(text).results().forEach(entry -> times.put(entry.group(1), Long.parseLong(entry.group(2))));
        return new SignOuts(times);
    }

    String text() {
        return new TreeMap<>(times).entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(" "));
    }

    /** Whether a session of this key that was opened at this time has ended. */
    boolean ends(String key, long openedAt) {
        return openedAt <= Math.max(times.getOrDefault(key, -1L), times.getOrDefault(ALL, -1L));
    }

    long latest() {
        return times.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    SignOuts with(Map<String, Long> others) {
        Map<String, Long> merged = new HashMap<>(times);
        others.forEach((key, time) -> merged.merge(key, time, Math::max));
        long all = merged.getOrDefault(ALL, -1L);
        merged.values().removeIf(time -> time <= all);
        if (merged.size() > MAX_ENTRIES) {
            long folded = merged.values().stream().sorted().toList().get(merged.size() - MAX_ENTRIES - 1);
            return new SignOuts(merged).with(Map.of(ALL, folded));
        }
        if (all >= 0) {
            merged.put(ALL, all);
        }
        return new SignOuts(merged);
    }
}
