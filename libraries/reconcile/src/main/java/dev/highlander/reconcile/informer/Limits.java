package dev.highlander.reconcile.informer;

import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * Decides which objects an informer drops. An object counts against the first limit that applies to it. Thread-safe.
 */
final class Limits<T extends HasMetadata> {
    /** Keeps at most {@code most} objects that match the predicate. */
    record Limit<T>(Predicate<? super T> applies, int most) {}

    /** The objects that count against one limit, least recently updated first. */
    private record Group<T>(Limit<T> limit, SequencedMap<NamespacedName, T> kept) {}

    /** Guarded by this. */
    private final List<Group<T>> groups;

    Limits(List<Limit<T>> limits) {
        this.groups = limits.stream().map(limit -> new Group<T>(limit, new LinkedHashMap<>())).toList();
    }

    /** Counts a new or changed object and returns the object to evict, which may be the same one. */
    synchronized Optional<T> admit(T object) {
        remove(object);
        for (Group<T> group : groups) {
            if (group.limit.applies.test(object)) {
                group.kept.put(NamespacedName.of(object), object);
                if (group.kept.size() <= group.limit.most) {
                    return Optional.empty();
                }
                T oldest = group.kept.pollFirstEntry().getValue();
                // Test again: the predicate may depend on another cache, which may have caught up since.
                return group.limit.applies.test(oldest) ? Optional.of(oldest) : admit(oldest);
            }
        }
        return Optional.empty();
    }

    synchronized void remove(T object) {
        groups.forEach(group -> group.kept.remove(NamespacedName.of(object)));
    }

    synchronized void clear() {
        groups.forEach(group -> group.kept.clear());
    }
}
