package dev.highlander.controlplane.scheduler.model;

import dev.highlander.host.PodSlots;
import dev.highlander.host.ProgramCount;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node, its pods and their running totals, like kube-scheduler's {@code NodeInfo}. Only {@link Cluster} modifies it.
 * Compared by identity.
 */
public final class NodeState {
    private static final String HOST = "kubernetes.io/hostname";

    private final String name;
    private @Nullable NodeFacts facts;
    private final Map<String, PodFacts> pods = new LinkedHashMap<>();
    private final Map<HostPort, Integer> ports = new HashMap<>();
    private final PodSlots slots = new PodSlots();
    private Resources requested = Resources.NONE;
    // These fields are read for hundreds of nodes per pod, so they are copied here to avoid CPU cache misses.
    private long assumedMilliCpu;
    private long assumedMemory;
    private long requestedMilliCpu;
    private long requestedMemory;
    private long allocatableMilliCpu;
    private long allocatableMemory;
    private boolean restricted;
    private @Nullable String host;
    private @Nullable String zone;

    NodeState(String name) {
        this.name = name;
    }

    /** The node's name. */
    public String name() {
        return name;
    }

    /**
     * Returns the node's facts.
     *
     * @throws IllegalStateException if the node is known only from pods that name it; rules never see such a node
     */
    public NodeFacts facts() {
        if (facts == null) {
            throw new IllegalStateException("node " + name + " is unknown; only pods name it");
        }
        return facts;
    }

    /** Returns the node's topology domain for a key; null if it lacks the label or is unknown. */
    public @Nullable String place(String topologyKey) {
        return switch (topologyKey) {
            case HOST -> host;
            case NodeFacts.ZONE -> zone;
            default -> facts == null ? null : facts.labels().get(topologyKey);
        };
    }

    /** Returns the node's zone; empty if it has none or is unknown. */
    public String zone() {
        return zone == null ? "" : zone;
    }

    /** The total requests of the node's pods. */
    public Resources requested() {
        return requested;
    }

    /** The requested CPU, in millicores. */
    public long requestedMilliCpu() {
        return requestedMilliCpu;
    }

    /** The requested memory, in bytes. */
    public long requestedMemory() {
        return requestedMemory;
    }

    /** The allocatable CPU, in millicores. */
    public long allocatableMilliCpu() {
        return allocatableMilliCpu;
    }

    /** The allocatable memory, in bytes. */
    public long allocatableMemory() {
        return allocatableMemory;
    }

    /** Whether the node has reached its pod limit. */
    public boolean isFull() {
        return exceededLimit(ProgramCount.NONE) != null;
    }

    /** The limit that keeps out a pod with this host program, or with none; null if there is room. The parameter's type is no API. */
    public @Nullable String exceededLimit(ProgramCount pod) {
        return slots.refusal(pod);
    }

    /** Whether it is cordoned or has a taint. */
    public boolean isRestricted() {
        return restricted;
    }

    /** The requested CPU in millicores, with defaults for missing requests. Used for scoring. */
    public long assumedMilliCpu() {
        return assumedMilliCpu;
    }

    /** The requested memory in bytes, with defaults for missing requests. Used for scoring. */
    public long assumedMemory() {
        return assumedMemory;
    }

    public int podCount() {
        return slots.pods();
    }

    /** A live view of the node's pods. */
    public Iterable<PodFacts> pods() {
        return pods.values();
    }

    /** Whether one of the ports is taken by a pod on it. */
    public boolean portTaken(Iterable<HostPort> wanted) {
        if (ports.isEmpty()) {
            return false;
        }
        for (HostPort port : wanted) {
            for (Iterator<HostPort> taken = ports.keySet().iterator(); taken.hasNext();) {
                if (taken.next().conflictsWith(port)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether the Node object exists, as opposed to only being named by pods. */
    public boolean isKnown() {
        return facts != null;
    }

    void facts(@Nullable NodeFacts now) {
        facts = now;
        host = now == null ? null : now.labels().get(HOST);
        zone = now == null ? null : now.labels().get(NodeFacts.ZONE);
        if (now != null) {
            allocatableMilliCpu = now.allocatable().milliCpu();
            allocatableMemory = now.allocatable().memory();
            slots.setLimits(now.pods(), now.allocatable()::extended);
            restricted = now.cordoned() || !now.taints().isEmpty();
        }
    }

    private void requested(Resources now) {
        requested = now;
        requestedMilliCpu = now.milliCpu();
        requestedMemory = now.memory();
    }

    void add(PodFacts pod) {
        if (pods.putIfAbsent(pod.uid(), pod) != null) {
            throw new IllegalStateException(
                    "pod " + pod.name() + " uid=" + pod.uid() + " is on node " + name + " already");
        }
        slots.add(ProgramCount.of(pod.demands().nodeSelector(), pod.labels()));
        requested(requested.plus(pod.demands().requests()));
        assumedMilliCpu += pod.demands().assumed().milliCpu();
        assumedMemory += pod.demands().assumed().memory();
        pod.demands().ports().forEach(port -> ports.merge(port, 1, Integer::sum));
    }

    void remove(String uid) {
        PodFacts pod = pods.remove(uid);
        if (pod == null) {
            throw new IllegalStateException("pod uid=" + uid + " is not on node " + name);
        }
        slots.remove(ProgramCount.of(pod.demands().nodeSelector(), pod.labels()));
        requested(requested.minus(pod.demands().requests()));
        assumedMilliCpu -= pod.demands().assumed().milliCpu();
        assumedMemory -= pod.demands().assumed().memory();
        pod.demands().ports()
                .forEach(port -> ports.computeIfPresent(port, (_, count) -> count == 1 ? null : count - 1));
    }
}
