package dev.highlander.console.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the console takes its answers from. Called on the console's threads, often and at once; must answer from memory within
 * milliseconds. What throws becomes an answer 500 and nothing else.
 */
public interface StatusSource {
    /** How this controller and its leadership stand. */
    ControllerStatus controller();

    /** Whether this controller can be relied upon at this moment. */
    Readiness readiness();

    /** How every workload stands, in the order in which they are shown. */
    List<WorkloadStatusView> workloads();

    /** Those of them with one name, in any namespace. */
    default List<WorkloadStatusView> workloads(String name) {
        return workloads().stream().filter(workload -> workload.name().equals(name)).toList();
    }

    /** The pause of the whole tenant. */
    default Optional<PauseView> tenantPause() {
        return Optional.empty();
    }

    /** The pauses that were requested for single workloads, including workloads that no longer exist. */
    default Map<WorkloadControl.Name, PauseView> workloadPauses() {
        return Map.of();
    }

    /** Every pod of this tenant. */
    List<PodView> pods();

    /** What happened last, the newest first; at most a few hundred. */
    List<EventView> events();

    /** Changes of leadership, the newest first; at most a few hundred. */
    List<LeadershipChange> leadership();

    /** The store in which ownership is kept. */
    StoreView store();

    /** The configuration file that is followed; empty if none is. */
    default Optional<ConfigurationView> configuration() {
        return Optional.empty();
    }

    /** Which controllers of the tenant are configured with other workloads than this one; empty while all agree. */
    default Optional<String> configMismatch() {
        return Optional.empty();
    }

    /** The cluster in which the tenant's workloads may run, if several share a store; empty if it is this one alone, or not known. */
    default Optional<String> activeCluster() {
        return Optional.empty();
    }

    /** The group of nodes in which this one agrees by Raft; empty if ownership is kept elsewhere. */
    default Optional<RaftView> raft() {
        return Optional.empty();
    }

    /** Keys that are divided among workers. */
    default ShardsView shards() {
        return ShardsView.NONE;
    }

    /** Everything about one of the {@link #workloads}. */
    default WorkloadDetail detail(WorkloadStatusView workload) {
        return WorkloadDetail.of(workload);
    }

    /** The tenant's controllers and clusters. */
    default ControllersView controllers() {
        return ControllersView.of(this, List.of());
    }
}
