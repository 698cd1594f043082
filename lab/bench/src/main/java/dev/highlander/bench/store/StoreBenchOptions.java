package dev.highlander.bench.store;

import java.time.Duration;
import java.util.List;

/**
 * The settings of the store benchmark.
 *
 * @param length the duration of each measurement, and of its warm-up
 * @param clients the numbers of concurrent writers to measure
 * @param valueBytes the size of each value
 */
public record StoreBenchOptions(Duration length, List<Integer> clients, int valueBytes) {
    public StoreBenchOptions {
        clients = List.copyOf(clients);
    }
}
