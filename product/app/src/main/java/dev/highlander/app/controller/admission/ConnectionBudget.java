package dev.highlander.app.controller.admission;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Bounds the memory of a server's connections. When it is used up, the caller that uses the most loses its largest
 * connection, and of equal ones the oldest. Refusing new connections instead would let idle ones keep the API server
 * out. Thread-safe.
 *
 * @param <C> a connection
 */
final class ConnectionBudget<C> {
    private final long limit;
    private final Consumer<C> close;
    /** Guarded by this; oldest first. */
    private final Map<C, Charge> charges = new LinkedHashMap<>();

    private record Charge(String caller, long bytes) {}

    ConnectionBudget(long limit, Consumer<C> close) {
        this.limit = limit;
        this.close = close;
    }

    void open(C connection, String caller, long bytes) {
        synchronized (this) {
            charges.put(connection, new Charge(caller, bytes));
        }
        evict().forEach(close);
    }

    /** Changes what a connection costs, unless it is closed. */
    void charge(C connection, long bytes) {
        synchronized (this) {
            charges.computeIfPresent(connection, (_, old) -> new Charge(old.caller, bytes));
        }
        evict().forEach(close);
    }

    synchronized void closed(C connection) {
        charges.remove(connection);
    }

    private synchronized List<C> evict() {
        List<C> evicted = new ArrayList<>();
        while (charges.values().stream().mapToLong(Charge::bytes).sum() > limit) {
            Map<String, Long> byCaller = charges.values().stream()
                    .collect(Collectors.groupingBy(Charge::caller, Collectors.summingLong(Charge::bytes)));
            Comparator<Charge> order = Comparator.comparingLong((Charge each) -> byCaller.getOrDefault(each.caller, 0L))
                    .thenComparingLong(Charge::bytes);
            C largest = Collections.max(charges.entrySet(), Map.Entry.comparingByValue(order)).getKey();
            charges.remove(largest);
            evicted.add(largest);
        }
        return evicted;
    }
}
