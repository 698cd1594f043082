package dev.highlander.bench.failover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Detects leaks of memory and file descriptors. It ignores the first third of a process's lifetime as warm-up, and
 * compares the median of the last third with that of the second. Not thread-safe.
 */
final class LeakDetector {
    /** A younger JVM is still compiling, and touching its heap for the first time. */
    private static final Duration SHORTEST_LIFE = Duration.ofMinutes(10);
    private static final double MEMORY_FACTOR = 1.1;
    private static final int MORE_DESCRIPTORS = 4;

    private final Map<Subject, List<Usage>> series = new LinkedHashMap<>();
    private final List<Duration> readings = new ArrayList<>();

    enum Role {
        CONTROLLER, AGENT;

        String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    record Subject(Role role, String pod, long pid) {
        @Override
        public String toString() {
            return role.id() + " of " + pod;
        }
    }

    record Usage(Duration at, double mebibytes, int descriptors) {}

    /** Takes one reading of all processes. */
    void add(Duration at, Map<Subject, Usage> reading) {
        readings.add(at);
        reading.forEach((subject, usage) -> series.computeIfAbsent(subject, _ -> new ArrayList<>()).add(usage));
    }

    Verdict verdict() {
        List<String> violations = new ArrayList<>();
        List<String> figures = new ArrayList<>();
        series.forEach((subject, all) -> {
            if (all.getLast().at.minus(all.getFirst().at).compareTo(SHORTEST_LIFE) < 0) {
                return;
            }
            double memory = median(all, 1, Usage::mebibytes);
            double laterMemory = median(all, 2, Usage::mebibytes);
            double descriptors = median(all, 1, Usage::descriptors);
            double laterDescriptors = median(all, 2, Usage::descriptors);
            figures.add(String.format(Locale.ROOT, "%s: %.0f -> %.0f MiB, %.0f -> %.0f descriptors", subject, memory,
                    laterMemory, descriptors, laterDescriptors));
            if (laterMemory > memory * MEMORY_FACTOR || laterDescriptors > descriptors + MORE_DESCRIPTORS) {
                violations.add(figures.getLast());
            }
        });
        // A leak that kills its process must not be ignored as a short-lived process.
        for (Role role : Role.values()) {
            if (!readings.isEmpty() && series.entrySet().stream()
                    .noneMatch(entry -> entry.getKey().role == role && spansAllReadings(entry.getValue()))) {
                violations.add("no " + role.id() + " lived throughout, although one is spared by all faults");
            }
        }
        return new Verdict("growth", figures.isEmpty()
                ? "not judged: no process lived for " + SHORTEST_LIFE.toMinutes() + " min"
                : String.join("; ", figures), violations);
    }

    /** A line for each process, with every sixth reading. */
    String table() {
        StringBuilder text = new StringBuilder();
        series.forEach((subject, all) -> text.append(subject).append(": ")
                .append(IntStream.range(0, all.size()).filter(i -> i % 6 == 0).mapToObj(all::get)
                        .map(usage -> Math.round(usage.mebibytes) + "/" + usage.descriptors)
                        .collect(Collectors.joining(" ")))
                .append('\n'));
        return text.toString();
    }

    private boolean spansAllReadings(List<Usage> all) {
        return all.getFirst().at.equals(readings.getFirst()) && all.getLast().at.equals(readings.getLast());
    }

    private static double median(List<Usage> all, int third, ToDoubleFunction<Usage> figure) {
        return Target.median(all.subList(all.size() * third / 3, all.size() * (third + 1) / 3).stream()
                .map(figure::applyAsDouble).toList()).orElseThrow();
    }
}
