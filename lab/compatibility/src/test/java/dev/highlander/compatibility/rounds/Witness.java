package dev.highlander.compatibility.rounds;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records updates and reconciliations, and computes wait times and concurrent reconciliations of the same object.
 * Thread-safe.
 */
final class Witness {
    /** All guarded by this. */
    private final Map<String, List<Effect>> effects = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();

    /**
     * An update that needs to be reconciled.
     *
     * @param round the object's increasing round number
     * @param at when the API server accepted it, in milliseconds
     */
    record Change(String key, long round, long at) {}

    /**
     * How long updates waited to be reconciled.
     *
     * @param changes the number of updates
     * @param median the median wait in milliseconds; 0 without updates
     * @param longest the maximum wait, counting pending updates until now
     * @param unanswered the number of updates not yet reconciled
     */
    record Waits(int changes, long median, long longest, int unanswered) {}

    /** Records a line of a replica's output. */
    void hear(String line) {
        Effect.parse(line).ifPresent(effect -> {
            synchronized (this) {
                effects.computeIfAbsent(effect.key(), _ -> new ArrayList<>()).add(effect);
            }
        });
    }

    /** Records an update. */
    synchronized void changed(Change change) {
        changes.add(change);
    }

    /** The reconciliations that ended in a period and overlapped another replica's write to the same object. */
    synchronized List<String> doubles(long from, long to) {
        List<String> found = new ArrayList<>();
        for (List<Effect> some : effects.values()) {
            some.stream().filter(one -> one.end() >= from && one.end() < to)
                    .forEach(later -> some.stream().filter(later::ignores).findFirst()
                            .ifPresent(earlier -> found.add(earlier.line() + " / " + later.line())));
        }
        return found;
    }

    /** The number of reconciliations that ended in a period. */
    synchronized long done(long from, long to) {
        return effects.values().stream().flatMap(List::stream).filter(one -> one.end() >= from && one.end() < to)
                .count();
    }

    /** The waits of the updates in a period. A wait ends with the first reconciliation of that round or a later one. */
    synchronized Waits waits(long from, long to, long now) {
        List<Long> waits = new ArrayList<>();
        int unanswered = 0;
        for (Change change : changes) {
            if (change.at() >= from && change.at() < to) {
                long answered = effects.getOrDefault(change.key(), List.of()).stream()
                        .filter(one -> one.round() >= change.round()).mapToLong(Effect::end).min()
                        .orElse(Long.MAX_VALUE);
                unanswered += answered == Long.MAX_VALUE ? 1 : 0;
                waits.add(Math.max(0, Math.min(answered, now) - change.at()));
            }
        }
        waits.sort(Comparator.naturalOrder());
        return waits.isEmpty()
                ? new Waits(0, 0, 0, 0)
                : new Waits(waits.size(), waits.get(waits.size() / 2), waits.getLast(), unanswered);
    }
}
