package dev.highlander.host;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Counts a node's pods against its limit of pods, and against its {@link ProgramLimits} if it states them. Not thread-safe. */
public final class PodSlots {
    private long maxPods;
    private @Nullable ProgramLimits limits;
    private int pods;
    private ProgramCount programs = ProgramCount.NONE;

    /** The slots of a node with these active pods. A node that states no {@code pods} has no limit of pods. */
    public static PodSlots of(Node node, List<Pod> active) {
        Map<String, Quantity> allocatable = node.getStatus().getAllocatable();
        ToLongFunction<String> amounts = name -> allocatable.containsKey(name)
                ? allocatable.get(name).getNumericalAmount().longValue()
                : 0;
        PodSlots slots = new PodSlots();
        slots.setLimits(allocatable.containsKey("pods") ? amounts.applyAsLong("pods") : Long.MAX_VALUE, amounts);
        active.forEach(pod -> slots.add(ProgramCount.of(pod)));
        return slots;
    }

    /** {@code allocatable} gives the amount of an extended resource, and 0 for one that the node lacks. */
    public void setLimits(long allocatablePods, ToLongFunction<String> allocatable) {
        int all = Math.clamp(allocatable.applyAsLong(ProgramLimits.PROGRAMS_RESOURCE), 0, 1 << 30);
        int failover = Math.clamp(allocatable.applyAsLong(ProgramLimits.FAILOVER_RESOURCE), 0, 1 << 30);
        maxPods = allocatablePods;
        limits = all == 0 ? null : new ProgramLimits(all, failover);
    }

    /** Counts one pod, which has this program or none. */
    public void add(ProgramCount pod) {
        pods++;
        programs = programs.plus(pod);
    }

    public void remove(ProgramCount pod) {
        pods--;
        programs = programs.minus(pod);
    }

    /** The number of all pods. */
    public int pods() {
        return pods;
    }

    /** The limit that keeps out one more pod, as a reason of the scheduler; null if the pod fits. */
    public @Nullable String refusal(ProgramCount pod) {
        if (limits != null && pod.all() > 0) {
            return limits.exceededBy(programs, pod);
        }
        int counted = limits == null ? pods : pods - programs.all();
        return counted < maxPods ? null : "Too many pods";
    }
}
