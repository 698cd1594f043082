package dev.highlander.bench.raft.faults;

import java.time.Duration;
import java.util.List;

/**
 * The settings of the Raft fault suite.
 *
 * @param faults the faults to inject, in order
 * @param runs the number of runs per fault; at least 1
 * @param isolation how partitions are created
 * @param election the minimum election timeout, from 50 ms to 10 s; the maximum is twice that, and the lease's TTL four
 *     times
 * @param seed the random seed for fault timing and client operations
 */
public record RaftFaultOptions(List<RaftFault> faults, int runs, Isolation isolation, Duration election,
        long seed) {
    /** The default minimum election timeout. */
    public static final Duration USUAL_ELECTION = Duration.ofMillis(150);
    private static final Duration SHORTEST_ELECTION = Duration.ofMillis(50);
    private static final Duration LONGEST_ELECTION = Duration.ofSeconds(10);

    public RaftFaultOptions {
        faults = List.copyOf(faults);
        if (runs < 1) {
            throw new IllegalArgumentException("runs: " + runs + ", expected 1 or more");
        }
        if (election.compareTo(SHORTEST_ELECTION) < 0 || election.compareTo(LONGEST_ELECTION) > 0) {
            throw new IllegalArgumentException("election time-out: " + election.toMillis() + " ms, expected "
                    + SHORTEST_ELECTION.toMillis() + " to " + LONGEST_ELECTION.toMillis());
        }
    }
}
