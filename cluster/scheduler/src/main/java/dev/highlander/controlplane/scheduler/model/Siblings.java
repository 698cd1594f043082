package dev.highlander.controlplane.scheduler.model;

import dev.highlander.controlplane.scheduler.model.Cluster.PodGroup;
import dev.highlander.reconcile.NamespacedName;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where the pods stand that stand in for each other: those of one replica set, replication controller or stateful set, or behind the same
 * services. Not thread-safe.
 *
 * <p>Kubernetes finds a pod's siblings by the selectors of its owner and services. The pods that an owner's selector matches are its own,
 * so here the owner's uid does, and the count is kept instead of being taken anew for each pod.
 */
public final class Siblings {
    private final Map<String, Group> owned = new HashMap<>();
    /** Selectors of services by namespace, then by name. */
    private final Map<String, Map<String, Map<String, String>>> services = new HashMap<>();

    /** How many siblings stand on each node and in each zone. */
    public static final class Group {
        private final Map<NodeState, Integer> nodes = new HashMap<>();
        private final Map<String, Integer> zones = new HashMap<>();

        /** How many stand on the node. */
        public int on(NodeState node) {
            return nodes.getOrDefault(node, 0);
        }

        /** How many stand in the zone. */
        public int in(String zone) {
            return zones.getOrDefault(zone, 0);
        }

        /** How many stand on each node that has any; not to be changed. */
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

    /** The siblings of a pod that stand already; null when there are none. */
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
        groups.forEach((group, stand) -> {
            if (!group.terminating() && group.labels().entrySet().containsAll(selector.entrySet())) {
                stand.forEach(found::add);
            }
        });
        return found.nodes.isEmpty() ? null : found;
    }

    private static boolean counts(PodFacts pod) {
        return !pod.owner().isEmpty() && !pod.terminating();
    }
}
