package dev.highlander.bench.raft;

import java.time.Duration;
import java.util.List;

/**
 * The settings of the Raft benchmark.
 *
 * @param phases the phases to run
 * @param runs the number of leader kills, both with and without a preceding follower restart
 * @param transfers the number of leadership transfers
 * @param idle the duration of the idle measurement
 * @param writing the duration of each write measurement, and of its warm-up
 * @param warmUpWrites the writes of a lone writer between the cold and the warm measurements
 * @param clients the numbers of concurrent writers to measure
 * @param valueBytes the size of each written value
 * @param seed the random seed for the timing of kills
 */
public record RaftBenchOptions(List<RaftPhase> phases, int runs, int transfers, Duration idle, Duration writing,
        int warmUpWrites, List<Integer> clients, int valueBytes, long seed) {
    /** The number of nodes in each group. */
    public static final int NODES = 3;

    public RaftBenchOptions {
        phases = List.copyOf(phases);
        clients = List.copyOf(clients);
        atLeastOne("runs", runs);
        atLeastOne("transfers", transfers);
        atLeastOne("warmUpWrites", warmUpWrites);
        atLeastOne("valueBytes", valueBytes);
        clients.forEach(count -> atLeastOne("clients", count));
        if (!idle.isPositive() || !writing.isPositive()) {
            throw new IllegalArgumentException(
                    "idle " + idle + ", writing " + writing + ": expected positive durations");
        }
    }

    private static void atLeastOne(String field, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(field + ": " + value + ", expected 1 or more");
        }
    }
}
