package dev.highlander.bench.store;

import java.time.Duration;
import java.util.List;

/**
 * How much is measured.
 *
 * @param length of each row, and of the warm-up before it
 * @param clients how many write at once, a row for each number
 * @param valueBytes the size of each value
 */
public record StoreBenchOptions(Duration length, List<Integer> clients, int valueBytes) {
    /** Copies. */
    public StoreBenchOptions {
        clients = List.copyOf(clients);
    }
}
