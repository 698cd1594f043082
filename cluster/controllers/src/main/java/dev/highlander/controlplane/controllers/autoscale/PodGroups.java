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
 * A target's pods, grouped by whether their metrics are usable.
 *
 * @param counted the usage of pods with usable metrics, by name
 * @param unready pods that are still starting
 * @param missing pods without metrics
 */
record PodGroups(Map<String, Long> counted, List<String> unready, List<String> missing) {
    /** The CPU initialization period, in which an unready pod's CPU usage counts as startup cost. */
    static final Duration STARTING = Duration.ofMinutes(5);
    /**
     * The initial readiness delay: a pod that has been unready since within this time of its start is still starting.
     */
    static final Duration FIRST_READINESS = Duration.ofSeconds(30);

    /**
     * Groups pods as Kubernetes' {@code groupPods} does.
     *
     * @param cpu whether the metric is CPU, which is inflated during startup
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
