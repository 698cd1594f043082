package dev.highlander.workloads.guard.placement;

import dev.highlander.host.PodSlots;
import dev.highlander.host.ProgramCount;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Tells whether the limits of the other servers leave room for the workers of one that is lost or drained. Pure. */
public final class SpareCapacity {
    private SpareCapacity() {}

    /**
     * Says how many of a server's workers would wait, and for which limit; empty if all would fit. A worker that no other
     * server accepts does not count, because no limit keeps it from moving.
     *
     * @param active the pods that have not ended, by the name of their node
     */
    public static String shortage(String server, List<Node> nodes, Map<String, List<Pod>> active) {
        List<Pod> workers = new ArrayList<>(active.getOrDefault(server, List.of()));
        workers.removeIf(pod -> ProgramCount.of(pod).workers() == 0);
        // Those with failover go first, because they need room below both limits.
        workers.sort(Comparator.comparingInt(pod -> -ProgramCount.of(pod).failover()));

        Map<String, PodSlots> slots = new HashMap<>();
        Set<String> limits = new TreeSet<>();
        int waiting = 0;
        for (Pod worker : workers) {
            List<PodSlots> candidates = new ArrayList<>();
            for (Node node : NodeFit.othersAccepting(worker, nodes)) {
                candidates.add(slots.computeIfAbsent(node.getMetadata().getName(),
                        name -> PodSlots.of(node, active.getOrDefault(name, List.of()))));
            }
            List<String> refusals = place(ProgramCount.of(worker), candidates);
            if (!refusals.isEmpty()) {
                waiting++;
                limits.addAll(refusals);
            }
        }
        return waiting == 0
                ? ""
                : "the other servers have no room for " + waiting + " of its workers: " + String.join(", ", limits);
    }

    /** Adds a worker to the first server that has room. If none has, returns the limit of each. */
    private static List<String> place(ProgramCount worker, List<PodSlots> servers) {
        List<String> refusals = new ArrayList<>();
        for (PodSlots server : servers) {
            String refusal = server.refusal(worker);
            if (refusal == null) {
                server.add(worker);
                return List.of();
            }
            refusals.add(refusal);
        }
        return Collections.unmodifiableList(refusals);
    }
}
