package dev.highlander.bench.failover;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reconstructs when each instance of a program ran, from the lines of its heartbeat file. Times are relative to the
 * machine's boot.
 */
final class History {
    private static final Duration TICK = Duration.ofMillis(10);

    private final Map<String, Instance> instances = new LinkedHashMap<>();
    private long lines;

    /**
     * One start of the program.
     *
     * @param pod its pod's uid
     * @param gateStart when its parent process started
     * @param first its first heartbeat
     * @param last its latest heartbeat
     */
    record Instance(String pod, String node, Duration gateStart, Duration first, Duration last, long firstLine,
            long lastLine) {}

    /**
     * Takes the next line: {@code ID TIME}, and for a new id also {@code POD NODE GATE_START}. The processes of one instance may write their times
     * out of order.
     */
    void add(String line) {
        String[] words = line.split(" ", -1);
        Instance known = instances.get(words[0]);
        if (words.length != (known == null ? 5 : 2)) {
            throw new IllegalArgumentException("heartbeat " + (lines + 1) + " is damaged: " + line);
        }
        Duration time = ticks(words[1]);
        instances.put(words[0], known == null
                ? new Instance(words[2], words[3], ticks(words[4]), time, time, lines, lines)
                : new Instance(known.pod, known.node, known.gateStart, known.first, max(known.last, time),
                        known.firstLine, lines));
        lines++;
    }

    Optional<Instance> latest() {
        return instances.values().stream().reduce((_, later) -> later);
    }

    /** The instances that ran in a period, beginning with the last one that started before it. */
    List<Instance> between(Duration from, Duration until) {
        List<Instance> all = instances.values().stream().filter(each -> each.first.compareTo(until) <= 0).toList();
        Optional<Instance> before = all.stream().filter(each -> each.first.compareTo(from) <= 0)
                .reduce((_, later) -> later);
        return all.stream().filter(each -> each.last.compareTo(from) >= 0 || before.equals(Optional.of(each))).toList();
    }

    /** The overlap of all instances, also between faults. */
    Duration overlap() {
        return overlap(List.copyOf(instances.values()));
    }

    /**
     * The total time for which pairs of instances ran concurrently. The order of the lines also reveals overlaps below
     * the clock's resolution.
     */
    static Duration overlap(List<Instance> instances) {
        Duration sum = Duration.ZERO;
        for (int i = 0; i < instances.size(); i++) {
            Instance earlier = instances.get(i);
            for (Instance later : instances.subList(i + 1, instances.size())) {
                Duration shared = min(earlier.last, later.last).minus(later.first);
                if (earlier.lastLine > later.firstLine || earlier.last.compareTo(later.first) > 0) {
                    sum = sum.plus(max(shared, TICK));
                }
            }
        }
        return sum;
    }

    /** The longest time in a period without a running instance. A gap that began before the period counts in full. */
    static Duration gap(List<Instance> instances, Duration from, Duration until) {
        Duration longest = Duration.ZERO;
        Duration heard = instances.isEmpty() ? from : min(from, instances.getFirst().last);
        for (Instance instance : instances) {
            longest = max(longest, instance.first.minus(heard));
            heard = max(heard, instance.last);
        }
        return max(longest, until.minus(heard));
    }

    static Duration ticks(String hundredths) {
        return TICK.multipliedBy(Long.parseLong(hundredths));
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }
}
