package dev.highlander.controlplane.scheduler.model;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node and what stands on it, with the sums kept up to date. Changed by {@link Cluster} alone; two states are the same only if they
 * are one object.
 */
public final class NodeState {
    private static final String HOST = "kubernetes.io/hostname";

    private final String name;
    private @Nullable NodeFacts facts;
    private final Map<String, PodFacts> pods = new LinkedHashMap<>();
    private final Map<HostPort, Integer> ports = new HashMap<>();
    private Resources requested = Resources.NONE;
    // What follows is asked of hundreds of nodes for each pod: here it costs no further lines of the processor's cache.
    private long assumedMilliCpu;
    private long assumedMemory;
    private long requestedMilliCpu;
    private long requestedMemory;
    private long allocatableMilliCpu;
    private long allocatableMemory;
    private long allocatablePods;
    private int podCount;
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
     * The node's facts.
     *
     * @throws IllegalStateException the node is only known from pods that name it; such a node is never shown to rules
     */
    public NodeFacts facts() {
        if (facts == null) {
            throw new IllegalStateException("node " + name + " is unknown; only pods name it");
        }
        return facts;
    }

    /** The place that the node lies in by this label; null when it lacks the label or is not known. */
    public @Nullable String place(String topologyKey) {
        return switch (topologyKey) {
            case HOST -> host;
            case NodeFacts.ZONE -> zone;
            default -> facts == null ? null : facts.labels().get(topologyKey);
        };
    }

    /** The failure zone that it lies in; empty when it has none or is not known. */
    public String zone() {
        return zone == null ? "" : zone;
    }

    /** What the pods on it occupy. */
    public Resources requested() {
        return requested;
    }

    /** The cpu of {@link #requested}; thousandths of a core. */
    public long requestedMilliCpu() {
        return requestedMilliCpu;
    }

    /** The memory of {@link #requested}; bytes. */
    public long requestedMemory() {
        return requestedMemory;
    }

    /** The cpu that it offers; thousandths of a core. */
    public long allocatableMilliCpu() {
        return allocatableMilliCpu;
    }

    /** The memory that it offers; bytes. */
    public long allocatableMemory() {
        return allocatableMemory;
    }

    /** Whether as many pods stand on it as may. */
    public boolean isFull() {
        return podCount >= allocatablePods;
    }

    /** Whether it is cordoned or has a taint. */
    public boolean isRestricted() {
        return restricted;
    }

    /** The cpu its pods are assumed to use, for scores; thousandths of a core. */
    public long assumedMilliCpu() {
        return assumedMilliCpu;
    }

    /** The memory its pods are assumed to use, for scores; bytes. */
    public long assumedMemory() {
        return assumedMemory;
    }

    /** How many pods stand on it. */
    public int podCount() {
        return podCount;
    }

    /** The pods on it; a view. */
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

    /** Whether the node is there, and not only named by pods. */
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
            allocatablePods = now.pods();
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
                    "pod " + pod.name() + " uid=" + pod.uid() + " stands on node " + name + " already");
        }
        podCount++;
        requested(requested.plus(pod.demands().requests()));
        assumedMilliCpu += pod.demands().assumed().milliCpu();
        assumedMemory += pod.demands().assumed().memory();
        pod.demands().ports().forEach(port -> ports.merge(port, 1, Integer::sum));
    }

    void remove(String uid) {
        PodFacts pod = pods.remove(uid);
        if (pod == null) {
            throw new IllegalStateException("pod uid=" + uid + " does not stand on node " + name);
        }
        podCount--;
        requested(requested.minus(pod.demands().requests()));
        assumedMilliCpu -= pod.demands().assumed().milliCpu();
        assumedMemory -= pod.demands().assumed().memory();
        pod.demands().ports()
                .forEach(port -> ports.computeIfPresent(port, (_, count) -> count == 1 ? null : count - 1));
    }
}
