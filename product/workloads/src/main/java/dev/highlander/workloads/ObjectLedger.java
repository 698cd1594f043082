package dev.highlander.workloads;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.objects.ObjectSituation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.HashMap;

/**
 * What is remembered between two looks at a workload's objects: what the API server has made of our writes, and since when pods are waited
 * for. Only a help: a controller that starts without it compares once, and begins to wait anew. Thread-safe.
 */
final class ObjectLedger {
    private final TimeSource time;
    private final ConcurrentHashMap<WorkloadKey, Map<String, String>> settled = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<WorkloadKey, Unready> unready = new ConcurrentHashMap<>();

    /** Since when a workload has not been ready in the form of this fingerprint. */
    private record Unready(String fingerprint, long since) {}

    ObjectLedger(TimeSource time) {
        this.time = time;
    }

    /** Takes note of what the API server has answered to a write. */
    void wrote(WorkloadKey key, HasMetadata answer) {
        settled.merge(key, Map.of(answer.getMetadata().getUid(), ObjectSituation.version(answer)), (before, now) -> {
            Map<String, String> all = new HashMap<>(before);
            all.putAll(now);
            return Map.copyOf(all);
        });
    }

    /** By uid, the versions that came of our writes. */
    Map<String, String> settled(WorkloadKey key) {
        return settled.getOrDefault(key, Map.of());
    }

    /** How long a workload has not been ready in its present form; zero if it is. */
    Duration unready(WorkloadKey key, String fingerprint, boolean ready) {
        if (ready) {
            unready.remove(key);
            return Duration.ZERO;
        }
        long since = unready.compute(key, (_, before) -> before != null && before.fingerprint.equals(fingerprint)
                ? before
                : new Unready(fingerprint, time.nanos())).since;
        return time.since(since);
    }

    void forget(WorkloadKey key) {
        settled.remove(key);
        unready.remove(key);
    }
}
