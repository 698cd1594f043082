package dev.highlander.workloads.controller;

import dev.highlander.resources.WorkloadKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds the namespaces with so many workloads that they could fill the work queue, so that others need not wait behind them. Thread-safe. */
final class CrowdedNamespaces {
    static final int MAX_WORKLOADS = 100;

    private final Map<String, Set<WorkloadKey>> workloads = new HashMap<>();

    /** Counts a workload, and returns whether its namespace is crowded. */
    synchronized boolean add(WorkloadKey key) {
        Set<WorkloadKey> neighbours = workloads.computeIfAbsent(key.namespace(), _ -> new HashSet<>());
        neighbours.add(key);
        return neighbours.size() > MAX_WORKLOADS;
    }

    synchronized void remove(WorkloadKey key) {
        Set<WorkloadKey> neighbours = workloads.get(key.namespace());
        if (neighbours != null && neighbours.remove(key) && neighbours.isEmpty()) {
            workloads.remove(key.namespace());
        }
    }
}
