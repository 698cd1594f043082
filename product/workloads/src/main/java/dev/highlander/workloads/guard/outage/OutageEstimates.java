package dev.highlander.workloads.guard.outage;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.reasons.Durations;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** A controller's estimates. Each is read when it is asked for, and kept for a while, so that open pages cost few requests. Thread-safe. */
public final class OutageEstimates {
    private static final Duration VALIDITY = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Function<WorkloadKey, Optional<OutageEstimate>> read;
    private final TimeSource time;
    private final Map<WorkloadKey, Reading> readings = new ConcurrentHashMap<>();

    private record Reading(Future<Optional<OutageEstimate>> result, long startedAt) {}

    public OutageEstimates(Function<WorkloadKey, Optional<OutageEstimate>> read, TimeSource time) {
        this.read = read;
        this.time = time;
    }

    /** A workload's {@link OutageEstimate#document}; empty if it has none. Waits a few seconds at most, as people also ask while the API server is away. */
    public Map<String, Object> of(WorkloadKey key) {
        readings.values()
                .removeIf(reading -> reading.result.isDone() && time.since(reading.startedAt).compareTo(VALIDITY) >= 0);
        try {
            return readings.computeIfAbsent(key, this::start).result.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .map(OutageEstimate::document).orElse(Map.of());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof KubernetesClientException failure) {
                return OutageEstimate.unknown("the cluster cannot be read: " + ApiErrors.message(failure));
            }
            throw new IllegalStateException("cannot estimate the outage of " + key, e);
        } catch (TimeoutException _) {
            return OutageEstimate.unknown("the API server has not responded within " + Durations.readable(TIMEOUT));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return OutageEstimate.unknown("the controller is stopping");
        }
    }

    private Reading start(WorkloadKey key) {
        FutureTask<Optional<OutageEstimate>> task = new FutureTask<>(() -> read.apply(key));
        Thread.ofVirtual().name("outage-estimate").start(task);
        return new Reading(task, time.nanos());
    }
}
