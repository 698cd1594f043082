package dev.highlander.sharding.worker;

import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records since when each key has been waiting to be processed, whether it is queued, in flight or between attempts.
 * Times are milliseconds since 1970. Thread-safe.
 */
final class WaitingKeys {
    private final Map<Key, Wait> waits = new ConcurrentHashMap<>();

    private record Wait(long since, long lastOffered, long offers, boolean changed) {}

    /** {@code changed} is false for an object that has only come with its slot, or is retried as a dead letter. */
    void offered(Key key, boolean changed, long now) {
        waits.merge(key, new Wait(now, now, 1, changed),
                (old, ignored) -> new Wait(old.since, now, old.offers + 1, old.changed || changed));
    }

    /** Whether the key waits because its object was created or changed. */
    boolean hasChanged(Key key) {
        Wait wait = waits.get(key);
        return wait != null && wait.changed;
    }

    /** Returns how often the key was offered. Read it before the object, and pass it to {@link #settled}. */
    long offers(Key key) {
        Wait wait = waits.get(key);
        return wait == null ? 0 : wait.offers;
    }

    /** The key waits no longer, unless it was offered again meanwhile. */
    void settled(Key key, long offers) {
        waits.computeIfPresent(key, (ignored,
                wait) -> wait.offers == offers
                        ? null
                        : new Wait(wait.lastOffered, wait.lastOffered, wait.offers, wait.changed));
    }

    /** Returns the longest-waiting object in the given slots. */
    Optional<WaitingObject> oldest(KeySource keys, SlotSet slots) {
        long since = Long.MAX_VALUE;
        String name = null;
        for (Map.Entry<Key, Wait> entry : waits.entrySet()) {
            GenericKubernetesResource object = entry.getValue().since < since ? keys.get(entry.getKey()) : null;
            if (object != null && slots.contains(keys.slotOf(object))) {
                since = entry.getValue().since;
                name = object.getKind() + "/" + entry.getKey().name();
            }
        }
        return name == null
                ? Optional.empty()
                : Optional.of(new WaitingObject(name, Instant.ofEpochMilli(since).toString()));
    }
}
