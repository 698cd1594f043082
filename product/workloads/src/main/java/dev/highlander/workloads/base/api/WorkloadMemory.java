package dev.highlander.workloads.base.api;

import dev.highlander.resources.WorkloadKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Hands out the maps in which components keep state for each workload, so that one call forgets a workload everywhere. Thread-safe. */
public final class WorkloadMemory {
    private final List<Map<WorkloadKey, ?>> maps = new CopyOnWriteArrayList<>();

    /** A new concurrent map that {@link #forget} covers. */
    public <V> Map<WorkloadKey, V> newMap() {
        Map<WorkloadKey, V> map = new ConcurrentHashMap<>();
        maps.add(map);
        return map;
    }

    public void forget(WorkloadKey key) {
        maps.forEach(map -> map.remove(key));
    }
}
