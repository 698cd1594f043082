package dev.highlander.workloads.internal.cache;

import dev.highlander.resources.WorkloadKey;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Overlays the informer cache with the responses to our writes until it has caught up, so that nothing is written twice. Thread-safe. */
public final class PendingWrites {
    private final InformerCache cache;
    private final Map<WorkloadKey, Map<String, Write>> writes;

    private record Write(HasMetadata object, boolean deleted) {}

    public PendingWrites(InformerCache cache, WorkloadMemory memory) {
        this.cache = cache;
        this.writes = memory.newMap();
    }

    public void written(WorkloadKey key, HasMetadata response) {
        put(key, new Write(response, false));
    }

    public void deleted(WorkloadKey key, HasMetadata object) {
        put(key, new Write(object, true));
    }

    /** The objects that {@code read} finds in the cache, with the writes that it does not show yet. */
    public <T extends HasMetadata> List<T> overlay(WorkloadKey key, Class<T> type, Supplier<List<T>> read) {
        Map<String, Write> pending = writes.get(key);
        if (pending == null) {
            return read.get();
        }
        // Before the read: a revision that the cache has reached by now is then in the result.
        pending.values().removeIf(write -> !write.deleted && cache.hasSeen(write.object));
        List<Write> unseen = List.copyOf(pending.values());
        List<T> objects = new ArrayList<>(read.get());
        for (Write write : unseen) {
            if (!write.deleted) {
                objects.removeIf(object -> name(object).equals(name(write.object)));
                objects.add(type.cast(write.object));
                continue;
            }
            String uid = write.object.getMetadata().getUid();
            if (!objects.removeIf(object -> object.getMetadata().getUid().equals(uid)) && cache.hasSeen(write.object)) {
                pending.remove(name(write.object), write);
            }
        }
        return objects;
    }

    /** The workloads for which something was written. */
    public Set<WorkloadKey> keys() {
        return writes.keySet();
    }

    private void put(WorkloadKey key, Write write) {
        writes.computeIfAbsent(key, _ -> new ConcurrentHashMap<>()).put(name(write.object), write);
    }

    private static String name(HasMetadata object) {
        return object.getKind() + "/" + object.getMetadata().getName();
    }
}
