package dev.highlander.workloads.pipeline.cache;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.WorkloadMemory;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Overlays the informer cache with the responses to our writes until it has caught up, so that nothing is written twice. Thread-safe. */
public final class PendingWrites {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    /** The revision that the cache has reached for the kind of an object. */
    private final Function<HasMetadata, OptionalLong> revision;
    private final Map<WorkloadKey, Map<String, Write>> writes;

    /** {@code cached} is the revision that the cache had reached at the time. */
    private record Write(HasMetadata object, boolean deleted, OptionalLong cached) {}

    public PendingWrites(InformerCache cache, WorkloadMemory memory) {
        this(cache::revisionFor, memory);
    }

    PendingWrites(Function<HasMetadata, OptionalLong> revision, WorkloadMemory memory) {
        this.revision = revision;
        this.writes = memory.newMap();
    }

    public void written(WorkloadKey key, HasMetadata response) {
        put(key, new Write(response, false, revision.apply(response)));
    }

    public void deleted(WorkloadKey key, HasMetadata object) {
        put(key, new Write(object, true, revision.apply(object)));
    }

    /** The objects that {@code read} finds in the cache, with the writes that it does not show yet. */
    public <T extends HasMetadata> List<T> overlay(WorkloadKey key, Class<T> type, Supplier<List<T>> read) {
        Map<String, Write> pending = writes.get(key);
        if (pending == null) {
            return read.get();
        }
        // Before the read: a revision that the cache has reached by now is then in the result.
        pending.values().removeIf(write -> isUndone(write) || (!write.deleted && hasSeen(write.object)));
        List<Write> unseen = List.copyOf(pending.values());
        List<T> objects = new ArrayList<>(read.get());
        for (Write write : unseen) {
            if (!write.deleted) {
                objects.removeIf(object -> name(object).equals(name(write.object)));
                objects.add(type.cast(write.object));
                continue;
            }
            String uid = write.object.getMetadata().getUid();
            if (!objects.removeIf(object -> object.getMetadata().getUid().equals(uid)) && hasSeen(write.object)) {
                pending.remove(name(write.object), write);
            }
        }
        return objects;
    }

    /** The workloads for which something was written. */
    public Set<WorkloadKey> keys() {
        return writes.keySet();
    }

    /** A resource version as a number; empty if it is none. */
    static OptionalLong number(@Nullable String version) {
        return version != null && NUMBER.matcher(version).matches()
                ? OptionalLong.of(Long.parseLong(version))
                : OptionalLong.empty();
    }

    /** With opaque versions, the cache is trusted. */
    private boolean hasSeen(HasMetadata response) {
        return revision.apply(response).orElse(Long.MAX_VALUE) >= number(response.getMetadata().getResourceVersion())
                .orElse(0);
    }

    /** The cache's revision goes back only when it has listed a restored etcd, which may never have had the write. */
    private boolean isUndone(Write write) {
        return revision.apply(write.object).orElse(Long.MAX_VALUE) < write.cached.orElse(0);
    }

    private void put(WorkloadKey key, Write write) {
        writes.computeIfAbsent(key, _ -> new ConcurrentHashMap<>()).put(name(write.object), write);
    }

    private static String name(HasMetadata object) {
        return object.getKind() + "/" + object.getMetadata().getName();
    }
}
