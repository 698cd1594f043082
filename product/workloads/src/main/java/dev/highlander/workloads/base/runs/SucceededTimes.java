package dev.highlander.workloads.base.runs;

import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.objects.Timestamps;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The scheduled times whose runs have succeeded. {@link RunHistory#succeeded} stores each range as {@code FIRST/LAST ZONE SCHEDULE}. Pure. */
public record SucceededTimes(List<TimeRange> ranges) {
    private static final int MAX_RANGES = 100;

    /** Version 0.3.0 stored ranges without their schedule; {@code assumed} stands in for it. */
    public static SucceededTimes parse(List<String> stored, TimeRange.Source assumed) {
        return new SucceededTimes(stored.stream().flatMap(text -> parse(text, assumed)).toList());
    }

    /** Whether a range is stored without its schedule. */
    public static boolean lacksSchedule(List<String> stored) {
        return stored.stream().anyMatch(text -> !text.contains(" "));
    }

    public boolean contains(Instant time) {
        return ranges.stream().anyMatch(range -> range.contains(time));
    }

    /** With a time of that schedule. */
    public SucceededTimes plus(Instant time, TimeRange.Source source) {
        if (contains(time)) {
            return this;
        }
        List<TimeRange> joined = new ArrayList<>();
        for (TimeRange next : Stream.concat(ranges.stream(), Stream.of(new TimeRange(time, time, source)))
                .sorted(Comparator.comparing(TimeRange::first)).toList()) {
            // Ranges of different schedules may interleave, so the one to extend need not be the last.
            Optional<TimeRange> before = joined.reversed().stream().filter(range -> range.join(next).isPresent())
                    .findFirst();
            before.ifPresentOrElse(range -> joined.set(joined.indexOf(range), range.join(next).orElseThrow()),
                    () -> joined.add(next));
        }
        return new SucceededTimes(joined);
    }

    public SucceededTimes minus(Instant time) {
        return new SucceededTimes(ranges.stream().flatMap(range -> range.contains(time)
                ? Stream.concat(Stream.of(new TimeRange(range.first(), time.minusSeconds(1), range.source()))
                        .filter(_ -> range.first().isBefore(time)), range.after(time).stream())
                : Stream.of(range)).toList());
    }

    /** As it is stored, without the oldest ranges if there are too many. */
    public List<String> format() {
        return ranges.stream().skip(Math.max(0, ranges.size() - MAX_RANGES)).map(range -> range.first() + "/"
                + range.last() + " " + range.source().zone() + " " + range.source().expression()).toList();
    }

    private static Stream<TimeRange> parse(String text, TimeRange.Source assumed) {
        String[] words = text.split(" ", 3);
        List<Instant> ends = Stream.of(words[0].split("/", -1)).flatMap(end -> Timestamps.parse(end).stream())
                .toList();
        if (ends.size() != 2) {
            return Stream.empty();
        }
        if (words.length == 3) {
            return Stream.of(new TimeRange(ends.getFirst(), ends.getLast(),
                    new TimeRange.Source(words[2], ZoneId.of(words[1]))));
        }
        // Ends that do not fit show that the schedule was another. Then only they are known to have run.
        TimeRange range = new TimeRange(ends.getFirst(), ends.getLast(), assumed);
        return range.contains(range.last())
                && assumed.schedule().next(range.cursorBefore()).filter(range.first()::equals).isPresent()
                        ? Stream.of(range)
                        : ends.stream().distinct().map(end -> new TimeRange(end, end, assumed));
    }
}
