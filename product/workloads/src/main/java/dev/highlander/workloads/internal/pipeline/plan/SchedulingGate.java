package dev.highlander.workloads.internal.pipeline.plan;

import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.Pod;

/** The scheduling gate {@link Marks#GATE}, behind which a pod waits for the leader. */
public final class SchedulingGate {
    private SchedulingGate() {}

    public static boolean isClosed(Pod pod) {
        return pod.getSpec().getSchedulingGates().stream().anyMatch(gate -> Marks.GATE.equals(gate.getName()));
    }

    public static boolean isWaiting(Pod pod) {
        return isClosed(pod) && !pod.isMarkedForDeletion();
    }
}
