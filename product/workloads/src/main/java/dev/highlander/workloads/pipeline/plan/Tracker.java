package dev.highlander.workloads.pipeline.plan;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.UnchangedTimer;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.Progress;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Remembers what no object shows: timers, the restart counters between two pods, and the results of our writes. None of it is needed for safety; a
 * new controller restarts the timers and counts on from pods and statuses. Thread-safe.
 */
public final class Tracker {
    private final TimeSource time;
    // The inner maps are immutable: most have one entry, which then takes a fraction of the memory.
    private final Map<WorkloadKey, Map<String, TrackedPod>> pods;
    private final Map<WorkloadKey, UnchangedTimer> notReady;
    private final Map<WorkloadKey, Boolean> wasDesired;
    private final Map<WorkloadKey, Map<String, String>> writtenVersions;

    private record TrackedPod(String uid, Counters next, UnchangedTimer finished, UnchangedTimer terminating) {}

    public Tracker(TimeSource time, WorkloadMemory memory) {
        this.time = time;
        this.pods = memory.newMap();
        this.notReady = memory.newMap();
        this.wasDesired = memory.newMap();
        this.writtenVersions = memory.newMap();
    }

    /** Changes whenever an object's spec does: its generation, or its resource version if it has none. */
    public static String version(HasMetadata object) {
        Long generation = object.getMetadata().getGeneration();
        return generation == null ? "v" + object.getMetadata().getResourceVersion() : "g" + generation;
    }

    /** Notes the response to a create or update. */
    public void written(WorkloadKey key, HasMetadata response) {
        if (response instanceof Pod pod) {
            track(key, pod);
        }
        writtenVersions.merge(key, Map.of(response.getMetadata().getUid(), version(response)),
                Tracker::union);
    }

    /** Notes the counters for the replacement of a pod that is being stopped. */
    public void stopping(WorkloadKey key, Pod pod, Counters next) {
        TrackedPod tracked = track(key, pod);
        pods.merge(key, Map.of(pod.getMetadata().getName(),
                new TrackedPod(tracked.uid, next, tracked.finished, tracked.terminating)), Tracker::union);
    }

    /** Advances the timers of a workload with its objects and the fingerprint of its spec. */
    public Snapshot.Tracked observe(Scope scope, DesiredState desired, List<HasMetadata> objects, String fingerprint,
            GuardReport guard) {
        WorkloadKey key = scope.key();
        if (!(desired instanceof DesiredState.Absent)) {
            wasDesired.put(key, true);
        }
        // A new leader plans beside its workers, so a snapshot without objects may be older than their creation.
        if (scope.isLeader() && !objects.isEmpty()) {
            List<String> uids = objects.stream().map(object -> object.getMetadata().getUid()).toList();
            writtenVersions.computeIfPresent(key, (_, versions) -> versions.entrySet().stream()
                    .filter(version -> uids.contains(version.getKey()))
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue)));
        }
        Map<String, Snapshot.PodTimers> timers = new HashMap<>();
        pods.getOrDefault(key, Map.of()).forEach(
                (name, pod) -> timers.put(name, new Snapshot.PodTimers(pod.next, Duration.ZERO, Duration.ZERO)));
        boolean ready = true;
        for (HasMetadata object : objects) {
            if (object instanceof Pod pod) {
                TrackedPod tracked = track(key, pod);
                timers.put(pod.getMetadata().getName(), new Snapshot.PodTimers(tracked.next,
                        tracked.finished.observe(tracked.uid, new PodFacts(pod).finished()),
                        tracked.terminating.observe(tracked.uid, pod.isMarkedForDeletion())));
            }
            ready &= Progress.of(object).map(Progress::complete).orElse(true);
        }
        if (ready) {
            notReady.remove(key);
        }
        return new Snapshot.Tracked(timers,
                ready
                        ? Duration.ZERO
                        : notReady.computeIfAbsent(key, _ -> new UnchangedTimer(time)).observe(fingerprint),
                writtenVersions.getOrDefault(key, Map.of()), guard, wasDesired.containsKey(key));
    }

    private TrackedPod track(WorkloadKey key, Pod pod) {
        String name = pod.getMetadata().getName();
        String uid = requireNonNullElse(pod.getMetadata().getUid(), "");
        Map<String, TrackedPod> tracked = pods.compute(key, (_, before) -> {
            Map<String, TrackedPod> known = requireNonNullElse(before, Map.of());
            TrackedPod same = known.get(name);
            return same != null && same.uid.equals(uid)
                    ? known
                    : union(known, Map.of(name, new TrackedPod(uid, Snapshot.PodTimers.afterInterruption(pod),
                            new UnchangedTimer(time), new UnchangedTimer(time))));
        });
        return requireNonNull(requireNonNull(tracked).get(name));
    }

    /** The newer entries win. */
    private static <V> Map<String, V> union(Map<String, V> older, Map<String, V> newer) {
        Map<String, V> all = new HashMap<>(older);
        all.putAll(newer);
        return Map.copyOf(all);
    }
}
