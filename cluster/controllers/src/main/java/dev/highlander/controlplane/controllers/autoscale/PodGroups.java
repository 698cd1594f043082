package dev.highlander.controlplane.controllers.autoscale;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A target's pods by what their samples are worth.
 *
 * @param counted what those pods used that can be counted on, by name
 * @param unready pods that only begin, and whose samples say nothing yet
 * @param missing pods of which nothing is known
 */
record PodGroups(Map<String, Long> counted, List<String> unready, List<String> missing) {
    /** While a pod is so young, what it uses while it is not ready is the cost of its start. */
    static final Duration STARTING = Duration.ofMinutes(5);
    /** A pod that was not ready by then and never since is still starting. */
    static final Duration FIRST_READINESS = Duration.ofSeconds(30);

    /**
     * Sorts pods as Kubernetes' {@code groupPods} does.
     *
     * @param cpu whether this is about processor time, of which starting pods need more than later
     */
    static PodGroups of(List<Pod> pods, Map<String, Sample> samples, boolean cpu, Instant now) {
        PodGroups groups = new PodGroups(new HashMap<>(), new ArrayList<>(), new ArrayList<>());
        for (Pod pod : pods) {
            String name = pod.getMetadata().getName();
            String phase = pod.getStatus() == null ? "" : String.valueOf(pod.getStatus().getPhase());
            if (pod.getMetadata().getDeletionTimestamp() != null || phase.equals("Failed")) {
                continue;
            }
            Sample sample = samples.get(name);
            if (phase.equals("Pending")) {
                groups.unready.add(name);
            } else if (sample == null) {
                groups.missing.add(name);
            } else if (cpu && isStarting(pod, sample, now)) {
                groups.unready.add(name);
            } else {
                groups.counted.put(name, sample.milli());
            }
        }
        return groups;
    }

    private static boolean isStarting(Pod pod, Sample sample, Instant now) {
        PodCondition ready = ready(pod);
        String started = pod.getStatus().getStartTime();
        if (ready == null || started == null || ready.getLastTransitionTime() == null) {
            return true;
        }
        Instant start = Instant.parse(started);
        Instant changed = Instant.parse(ready.getLastTransitionTime());
        boolean unready = "False".equals(ready.getStatus());
        return start.plus(STARTING).isAfter(now)
                ? unready || sample.at().isBefore(changed.plus(sample.window()))
                : unready && start.plus(FIRST_READINESS).isAfter(changed);
    }

    private static @Nullable PodCondition ready(Pod pod) {
        for (PodCondition condition : pod.getStatus().getConditions()) {
            if (condition.getType().equals("Ready")) {
                return condition;
            }
        }
        return null;
    }
}
