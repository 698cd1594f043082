package dev.highlander.workloads.injected.label;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Limits the images that reviews read in each minute, for each caller and for each of its namespaces. Thread-safe. */
final class RegistryBudget {
    private static final int PER_NAMESPACE = 64;
    private static final int PER_CALLER = 192;

    private final InstantSource clock;
    // Guarded by this.
    private final Map<List<String>, Integer> used = new HashMap<>();
    private Instant minute = Instant.EPOCH;

    RegistryBudget(InstantSource clock) {
        this.clock = clock;
    }

    synchronized boolean take(String caller, String namespace, int reads) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.MINUTES);
        if (!now.equals(minute)) {
            minute = now;
            used.clear();
        }
        if (used.getOrDefault(List.of(caller), 0) >= PER_CALLER
                || used.getOrDefault(List.of(caller, namespace), 0) >= PER_NAMESPACE) {
            return false;
        }
        used.merge(List.of(caller), reads, Integer::sum);
        used.merge(List.of(caller, namespace), reads, Integer::sum);
        return true;
    }
}
