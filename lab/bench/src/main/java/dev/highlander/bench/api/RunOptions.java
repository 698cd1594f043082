package dev.highlander.bench.api;

import java.time.Duration;
import java.util.List;

/**
 * The settings of an API benchmark.
 *
 * @param phases the phases, which run in the order of {@link Phase}; not empty
 * @param rounds the rounds per server and phase; at least 1
 * @param warmUp the warm-up before a phase's first round; later rounds get a fifth of it
 * @param longest the maximum duration of a round
 * @param mostRequests the maximum number of creates in a round, which bounds the stored data
 * @param seeded the number of objects in the get phase
 * @param listed the number of objects in the list phase
 * @param watchers the number of watchers
 * @param namespace the namespace to use, which is created first and deleted at the end
 */
public record RunOptions(List<Phase> phases, int rounds, Duration warmUp, Duration longest, int mostRequests,
        int seeded,
        int listed, int watchers, String namespace) {
    private static final int MOST_REQUESTS = 20_000;
    private static final int SEEDED = 1_000;
    private static final int LISTED = 5_000;
    private static final int WATCHERS = 1_000;

    /** Sorts the phases and validates the counts. */
    public RunOptions {
        phases = phases.stream().distinct().sorted().toList();
        if (phases.isEmpty() || rounds < 1 || mostRequests < 1 || seeded < 1 || listed < 1 || watchers < 1) {
            throw new IllegalArgumentException("run options: expected at least one phase, and every count 1 or more");
        }
    }

    /** Options with the standard sizes, so that results are comparable between runs. */
    public static RunOptions of(List<Phase> phases, int rounds, Duration warmUp, Duration longest, String namespace) {
        return new RunOptions(phases, rounds, warmUp, longest, MOST_REQUESTS, SEEDED, LISTED, WATCHERS, namespace);
    }
}
