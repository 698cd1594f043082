package dev.highlander.bench.failover;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Records when each pod became ready, including having the holder label if a Service selects on it. Thread-safe. */
final class ReadyTimes {
    /** Each pod's readiness changes over time, by pod UID. Guarded by this. */
    private final Map<String, TreeMap<Duration, Boolean>> changes = new HashMap<>();

    void observe(Pod pod, Duration now) {
        PodFacts facts = new PodFacts(pod);
        observe(pod.getMetadata().getUid(), facts.ready()
                && (!GuardedPod.labelsHolder(pod.getSpec()) || !facts.label(PodLayout.ROLE_LABEL).isEmpty()), now);
    }

    synchronized void observe(String uid, boolean ready, Duration now) {
        TreeMap<Duration, Boolean> states = changes.computeIfAbsent(uid, _ -> new TreeMap<>());
        if (states.isEmpty() || states.lastEntry().getValue() != ready) {
            states.put(now, ready);
        }
    }

    /** From a trial's fault until its successor ran and was ready. Empty if that was not before the program's next trial. */
    synchronized Optional<Duration> after(Trial trial, List<Trial> all) {
        return trial.successors().stream().findFirst().flatMap(successor -> since(successor.pod(), successor.first()))
                .filter(ready -> all.stream().noneMatch(next -> next.program().equals(trial.program())
                        && next.at().compareTo(trial.until()) >= 0 && next.at().compareTo(ready) < 0))
                .map(ready -> ready.minus(trial.at()));
    }

    /** A pod without probes is ready while it waits at its gate, so the start of its program is the earliest time. */
    private Optional<Duration> since(String uid, Duration start) {
        TreeMap<Duration, Boolean> states = changes.getOrDefault(uid, new TreeMap<>());
        return Optional.ofNullable(states.floorEntry(start)).filter(Map.Entry::getValue).map(_ -> start)
                .or(() -> states.tailMap(start).entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey)
                        .findFirst());
    }
}
