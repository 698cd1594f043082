package dev.highlander.controlplane.scheduler.model;

import dev.highlander.controlplane.scheduler.model.Cluster.PodGroup;
import dev.highlander.reconcile.NamespacedName;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts sibling pods per node and zone, for default spreading. Siblings share a ReplicaSet, ReplicationController or
 * StatefulSet, or the same Services. Not thread-safe.
 *
 * <p>Kubernetes finds siblings through the selectors of the owner and the Services. An owner's selector matches its own
 * pods, so this class uses the owner's UID, and maintains the counts incrementally.
 */
public final class Siblings {
    private final Map<String, Group> owned = new HashMap<>();
    /** Selectors of services by namespace, then by name. */
    private final Map<String, Map<String, Map<String, String>>> services = new HashMap<>();

    /** The number of siblings on each node and in each zone. */
    public static final class Group {
        private final Map<NodeState, Integer> nodes = new HashMap<>();
        private final Map<String, Integer> zones = new HashMap<>();

        /** Returns the number of siblings on the node. */
        public int on(NodeState node) {
            return nodes.getOrDefault(node, 0);
        }

        /** Returns the number of siblings in the zone. */
        public int in(String zone) {
            return zones.getOrDefault(zone, 0);
        }

        /** Returns the non-zero counts by node. Do not modify the map. */
        public Map<NodeState, Integer> nodes() {
            return nodes;
        }

        private void add(NodeState node, int count) {
            change(nodes, node, count);
            change(zones, node.zone(), count);
        }

        private static <K> void change(Map<K, Integer> counts, K key, int by) {
            counts.merge(key, by, (old, more) -> old + more == 0 ? null : old + more);
        }
    }

    /** Sets the selector of a service; an empty one selects nothing. */
    public void putService(NamespacedName service, Map<String, String> selector) {
        if (selector.isEmpty()) {
            removeService(service);
        } else {
            services.computeIfAbsent(service.namespace(), _ -> new HashMap<>()).put(service.name(),
                    Map.copyOf(selector));
        }
    }

    /** Forgets a service. */
    public void removeService(NamespacedName service) {
        services.computeIfPresent(service.namespace(), (_, all) -> {
            all.remove(service.name());
            return all.isEmpty() ? null : all;
        });
    }

    void add(PodFacts pod, NodeState node) {
        if (counts(pod)) {
            owned.computeIfAbsent(pod.owner(), _ -> new Group()).add(node, 1);
        }
    }

    void remove(PodFacts pod, NodeState node) {
        if (counts(pod)) {
            owned.computeIfPresent(pod.owner(), (_, group) -> {
                group.add(node, -1);
                return group.nodes.isEmpty() ? null : group;
            });
        }
    }

    /** Returns a pod's placed siblings, or null if there are none. */
    @Nullable
    Group of(PodFacts pod, Tallies<PodGroup> groups) {
        if (!pod.owner().isEmpty()) {
            return owned.get(pod.owner());
        }
        Map<String, String> selector = new HashMap<>();
        services.getOrDefault(pod.name().namespace(), Map.of()).values().stream()
                .filter(one -> pod.labels().entrySet().containsAll(one.entrySet())).forEach(selector::putAll);
        if (selector.isEmpty()) {
            return null;
        }
        Group found = new Group();
        groups.forEach((group, perNode) -> {
            if (!group.terminating() && group.labels().entrySet().containsAll(selector.entrySet())) {
                perNode.forEach(found::add);
            }
        });
        return found.nodes.isEmpty() ? null : found;
    }

    private static boolean counts(PodFacts pod) {
        return !pod.owner().isEmpty() && !pod.terminating();
    }
}
