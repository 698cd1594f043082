package dev.highlander.workloads.pipeline.apply;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.WorkloadListener;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Times the starts and stops of workloads and tracks their failing reconciliations, for the {@link WorkloadListener}. Thread-safe. */
public final class MetricsRecorder {
    private final TimeSource time;
    private final WorkloadListener listener;
    private final Map<WorkloadKey, Long> starting = new ConcurrentHashMap<>();
    private final Map<WorkloadKey, Long> stopping = new ConcurrentHashMap<>();
    private final Set<WorkloadKey> failing = ConcurrentHashMap.newKeySet();

    public MetricsRecorder(TimeSource time, WorkloadListener listener) {
        this.time = time;
        this.listener = listener;
    }

    void created(WorkloadKey key) {
        starting.put(key, time.nanos());
        listener.wrote(key, "create");
    }

    void stopping(WorkloadKey key) {
        stopping.putIfAbsent(key, time.nanos());
        starting.remove(key);
        listener.wrote(key, "stop");
    }

    public void active(WorkloadKey key) {
        Optional.ofNullable(starting.remove(key)).ifPresent(since -> listener.started(key, time.since(since)));
    }

    public void absent(WorkloadKey key) {
        Optional.ofNullable(stopping.remove(key)).ifPresent(since -> listener.stopped(key, time.since(since)));
    }

    public void succeeded(WorkloadKey key) {
        if (failing.remove(key)) {
            listener.recovered(key);
        }
    }

    public void failed(WorkloadKey key, RuntimeException e) {
        failing.add(key);
        listener.failed(key, e instanceof KubernetesClientException api
                ? (api.getCode() <= 0 ? "api-unreachable" : "api-" + api.getCode())
                : e.getClass().getSimpleName());
    }
}
