package dev.highlander.workloads.internal.cron;

import dev.highlander.cron.WallClockSchedule;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.report.Timestamps;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The scheduled times whose runs have succeeded, as {@link RunHistory#succeeded} stores them: ranges {@code FIRST/LAST} in order. Pure. */
public final class SucceededTimes {
    private static final int MAX_RANGES = 100;

    private record Range(Instant first, Instant last) {}

    private SucceededTimes() {}

    /** Adds times, and joins ranges between which the schedule has no time. The oldest ranges are dropped. */
    public static List<String> add(List<String> stored, List<Instant> times, WallClockSchedule schedule) {
        List<Range> joined = new ArrayList<>();
        for (Range next : Stream.concat(parse(stored), times.stream().map(time -> new Range(time, time)))
                .sorted(Comparator.comparing(Range::first)).toList()) {
            if (joined.isEmpty() || schedule.next(joined.getLast().last).filter(next.first::isAfter).isPresent()) {
                joined.add(next);
            } else if (next.last.isAfter(joined.getLast().last)) {
                joined.add(new Range(joined.removeLast().first, next.last));
            }
        }
        return joined.stream().skip(Math.max(0, joined.size() - MAX_RANGES))
                .map(range -> range.first + "/" + range.last).toList();
    }

    static Predicate<Instant> contains(List<String> stored) {
        List<Range> ranges = parse(stored).toList();
        return time -> ranges.stream().anyMatch(range -> !time.isBefore(range.first) && !time.isAfter(range.last));
    }

    private static Stream<Range> parse(List<String> stored) {
        return stored.stream().map(text -> text.split("/", -1)).filter(ends -> ends.length == 2)
                .flatMap(ends -> Timestamps.parse(ends[0])
                        .flatMap(first -> Timestamps.parse(ends[1]).map(last -> new Range(first, last))).stream());
    }
}
