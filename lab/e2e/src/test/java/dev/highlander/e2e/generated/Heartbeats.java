package dev.highlander.e2e.generated;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * When each container of one workload ran. All append to one file, so the order of the lines is the order of events, and no clock decides.
 *
 * @param spans in the order of their first heartbeats
 * @param lines how many heartbeats there are, which marks the present
 */
record Heartbeats(List<Span> spans, int lines) {
    /** From the first heartbeat of an instance to its last: as line numbers, and as the machine's uptime in seconds. */
    record Span(Instance instance, int firstLine, int lastLine, double from, double to) {}

    /** Active containers of two pods, of which the second started before the first one's last heartbeat. */
    record Overlap(Span first, Span second) {
        double seconds() {
            return Math.min(first.to, second.to) - second.from;
        }
    }

    static Heartbeats parse(List<String> lines) {
        Map<String, Span> spans = new LinkedHashMap<>();
        for (int number = 0; number < lines.size(); number++) {
            String line = lines.get(number);
            int lastSpace = line.lastIndexOf(' ');
            String identity = line.substring(0, lastSpace);
            double time = Double.parseDouble(line.substring(lastSpace + 1));
            Span known = spans.get(identity);
            spans.put(identity, known == null
                    ? new Span(Instance.parse(identity), number, number, time, time)
                    : new Span(known.instance, known.firstLine, number, known.from, time));
        }
        return new Heartbeats(List.copyOf(spans.values()), lines.size());
    }

    List<Overlap> overlaps() {
        List<Span> active = spans.stream().filter(span -> span.instance.active()).toList();
        List<Overlap> overlaps = new ArrayList<>();
        for (Span first : active) {
            for (Span second : active) {
                if (first.firstLine < second.firstLine && second.firstLine < first.lastLine
                        && !first.instance.podUid().equals(second.instance.podUid())) {
                    overlaps.add(new Overlap(first, second));
                }
            }
        }
        return overlaps;
    }

    /** The instances whose first heartbeat is at or after one line, and before another. */
    List<Instance> startedBetween(int fromLine, int toLine) {
        return spans.stream().filter(span -> span.firstLine >= fromLine && span.firstLine < toLine).map(Span::instance)
                .toList();
    }

    /** The line of the last heartbeat of any active container. */
    int lastActiveLine() {
        return spans.stream().filter(span -> span.instance.active()).mapToInt(Span::lastLine).max().orElse(-1);
    }
}
