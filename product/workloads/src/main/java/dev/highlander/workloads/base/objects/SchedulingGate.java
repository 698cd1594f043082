package dev.highlander.workloads.base.objects;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSchedulingGate;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.List;

/** The scheduling gate {@link Marks#GATE}, behind which a pod waits for the leader. */
public final class SchedulingGate {
    private SchedulingGate() {}

    /** Adds the gate to a pod that has yet to be created. */
    public static void close(Pod pod) {
        if (!isClosed(pod)) {
            List<PodSchedulingGate> gates = new ArrayList<>(pod.getSpec().getSchedulingGates());
            gates.add(new PodSchedulingGate(Marks.GATE));
            pod.getSpec().setSchedulingGates(gates);
        }
    }

    public static boolean isClosed(Pod pod) {
        return isIn(pod.getSpec());
    }

    public static boolean isIn(PodSpec spec) {
        return spec.getSchedulingGates().stream().anyMatch(gate -> Marks.GATE.equals(gate.getName()));
    }

    public static boolean isWaiting(Pod pod) {
        return isClosed(pod) && !pod.isMarkedForDeletion();
    }
}
