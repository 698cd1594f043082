package dev.highlander.workloads.internal.apply;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.Pod;

/** The scheduling gate {@link Marks#GATE}, behind which a pod waits for the leader. */
public final class SchedulingGate {
    private static final JsonMapper JSON = new JsonMapper();

    private SchedulingGate() {}

    public static boolean isClosed(Pod pod) {
        return pod.getSpec().getSchedulingGates().stream().anyMatch(gate -> Marks.GATE.equals(gate.getName()));
    }

    public static boolean isWaiting(Pod pod) {
        return isClosed(pod) && !pod.isMarkedForDeletion();
    }

    /** Removes the gate, and writes the pod's affinity with it. */
    public static void open(ApiWriter api, Pod pod) {
        ObjectNode patch = JSON.createObjectNode();
        ArrayNode gates = patch.putObject("spec").putArray("schedulingGates");
        pod.getSpec().getSchedulingGates().stream().filter(gate -> !Marks.GATE.equals(gate.getName()))
                .forEach(gate -> gates.addObject().put("name", gate.getName()));
        if (pod.getSpec().getAffinity() != null) {
            patch.withObject("/spec").set("affinity", JSON.valueToTree(pod.getSpec().getAffinity()));
        }
        api.patchWithoutEpoch(pod, patch);
    }
}
