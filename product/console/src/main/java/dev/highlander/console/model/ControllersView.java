package dev.highlander.console.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The controllers of a tenant, as one of them sees them.
 *
 * @param leader empty if nobody is known to lead, in which case the epoch is 0
 * @param controllers the leader first, then by id
 * @param clusters this one, and the active one if that is another
 * @param raft empty unless the lease store is Raft
 */
public record ControllersView(String leader, long epoch, List<Controller> controllers, List<Cluster> clusters,
        Optional<RaftView> raft) {
    /** Copies the lists. */
    public ControllersView {
        controllers = List.copyOf(controllers);
        clusters = List.copyOf(clusters);
    }

    /**
     * A controller.
     *
     * @param role {@code leader} or {@code standby}; on a server also {@code stopped}, {@code unreachable} or {@code unknown}
     * @param self whether it is the one that serves the request
     * @param note a human-readable remark; may be empty
     */
    public record Controller(String id, String role, boolean self, String note) {}

    /**
     * A cluster.
     *
     * @param active whether the tenant's workloads may run there
     * @param self whether this controller is in it
     * @param healthy whether its API server is reachable; known only for this controller's cluster
     */
    public record Cluster(String name, boolean active, boolean self, Optional<Boolean> healthy) {}

    /** The view of the source's controller, the leader and these other standbys. */
    public static ControllersView of(StatusSource source, List<Controller> standbys) {
        ControllerStatus own = source.controller();
        String leader = own.leadership().currentLeader();
        List<Controller> all = new ArrayList<>();
        if (!leader.isEmpty()) {
            all.add(new Controller(leader, "leader", leader.equals(own.id()), ""));
        }
        if (!leader.equals(own.id())) {
            all.add(new Controller(own.id(), "standby", true, ""));
        }
        standbys.stream().filter(other -> all.stream().noneMatch(known -> known.id.equals(other.id)))
                .forEachOrdered(all::add);
        all.sort(Comparator.comparing(Controller::role).thenComparing(Controller::id));
        String active = source.activeCluster().orElse(own.clusterName());
        List<Cluster> clusters = new ArrayList<>(List.of(new Cluster(own.clusterName(),
                active.equals(own.clusterName()), true, Optional.of(own.clusterHealthy()))));
        if (!active.equals(own.clusterName())) {
            clusters.add(new Cluster(active, true, false, Optional.empty()));
        }
        return new ControllersView(leader, leader.isEmpty() ? 0 : own.leadership().epoch(), all, clusters,
                source.raft());
    }
}
