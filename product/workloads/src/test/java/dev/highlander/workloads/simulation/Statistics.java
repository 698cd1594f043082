package dev.highlander.workloads.simulation;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What several runs have covered. */
final class Statistics {
    private final Map<Fault.Kind, Integer> faults = new EnumMap<>(Fault.Kind.class);
    private final Map<String, Tally> exceptions = new TreeMap<>();
    private int seeds;
    private long millis;

    private record Tally(int count, long longest) {}

    void add(Cluster finished) {
        seeds++;
        millis += finished.now();
        finished.faults.forEach(fault -> faults.merge(fault.kind(), 1, Integer::sum));
    }

    /** At each tick at which the program has been down for this reason and this long, while its twin was up. */
    void add(Enum<?> reason, long lasted) {
        exceptions.merge(reason.getDeclaringClass().getSimpleName() + " " + reason,
                new Tally(lasted == Cluster.TICK ? 1 : 0, lasted),
                (one, other) -> new Tally(one.count + other.count, Math.max(one.longest, other.longest)));
    }

    @Override
    public String toString() {
        return seeds + " seeds, " + millis / 3_600_000 + " simulated hours\nfaults: " + faults
                + "\ndown while the twin was up:\n"
                + exceptions.entrySet().stream()
                        .map(entry -> String.format(Locale.ROOT, "  %-26s %5d times, longest %4d s", entry.getKey(),
                                entry.getValue().count, Math.ceilDiv(entry.getValue().longest, 1000)))
                        .collect(Collectors.joining("\n"));
    }
}
