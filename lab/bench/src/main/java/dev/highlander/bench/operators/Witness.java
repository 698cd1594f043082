package dev.highlander.bench.operators;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Hears what was changed and what was done, and finds what was done by two at once and what was waited for. Thread-safe. */
public final class Witness {
    /** All guarded by this. */
    private final Map<String, List<Effect>> effects = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();

    /**
     * An object was changed, and is to be reconciled.
     *
     * @param round of the object, growing
     * @param at when the API server had accepted it, in milliseconds
     */
    public record Change(String key, long round, long at) {}

    /**
     * How long changes waited to be answered.
     *
     * @param changes how many there were
     * @param median of the waits, in milliseconds; 0 without changes
     * @param longest of them; those not answered yet count until now
     * @param unanswered how many were not answered
     */
    public record Waits(int changes, long median, long longest, int unanswered) {}

    /** Takes a line that a replica has told. */
    public void hear(String line) {
        Effect.parse(line).ifPresent(effect -> {
            synchronized (this) {
                effects.computeIfAbsent(effect.key(), _ -> new ArrayList<>()).add(effect);
            }
        });
    }

    /** Takes note of a change. */
    public synchronized void changed(Change change) {
        changes.add(change);
    }

    /** Effects of a replica on an object to which another had written since it began, as far as they ended in a span. */
    public synchronized List<String> doubles(long from, long to) {
        List<String> found = new ArrayList<>();
        for (List<Effect> some : effects.values()) {
            some.stream().filter(one -> one.end() >= from && one.end() < to)
                    .forEach(later -> some.stream().filter(later::ignores).findFirst()
                            .ifPresent(earlier -> found.add(earlier.line() + " / " + later.line())));
        }
        return found;
    }

    /** How many effects ended in a span. */
    public synchronized long done(long from, long to) {
        return effects.values().stream().flatMap(List::stream).filter(one -> one.end() >= from && one.end() < to)
                .count();
    }

    /** How long the changes of a span waited; one is answered by the first effect that has seen it or a later one. */
    public synchronized Waits waits(long from, long to, long now) {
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
