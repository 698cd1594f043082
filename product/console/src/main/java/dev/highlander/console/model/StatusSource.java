package dev.highlander.console.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Provides the status that the console serves. It is called often and concurrently, and must return from memory within
 * milliseconds. An exception becomes an HTTP 500.
 */
public interface StatusSource {
    /** The status of this controller and of the leader election. */
    ControllerStatus controller();

    /** Whether this controller is ready. */
    Readiness readiness();

    /** The status of every workload, in display order. */
    List<WorkloadStatusView> workloads();

    /** The workloads with this name, in any namespace. */
    default List<WorkloadStatusView> workloads(String name) {
        return workloads().stream().filter(workload -> workload.name().equals(name)).toList();
    }

    /** The jobs with this name that have left the config file, and whose history is kept. */
    default List<WorkloadStatusView> removedJobs(String name) {
        return List.of();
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

    /** Recent events, the newest first; at most a few hundred. */
    List<EventView> events();

    /** Changes of leadership, the newest first; at most a few hundred. */
    List<LeadershipChange> leadership();

    /** The status of the lease store. */
    StoreView store();

    /** The state of the config file; empty without one. */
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

    /** The Raft group; empty unless the lease store is Raft. */
    default Optional<RaftView> raft() {
        return Optional.empty();
    }

    /** The status of all ShardConfigs. */
    default ShardsView shards() {
        return ShardsView.NONE;
    }

    /** The details of one of the {@link #workloads}. */
    default WorkloadDetail detail(WorkloadStatusView workload) {
        return WorkloadDetail.of(workload);
    }

    /** The tenant's controllers and clusters. */
    default ControllersView controllers() {
        return ControllersView.of(this, List.of());
    }

    /** The servers, if this controller is part of {@code highlander up}. */
    default Optional<ServerControl> servers() {
        return Optional.empty();
    }

    /** Whether this controller is part of a {@code highlander up} that cannot provide its {@link #servers} yet. */
    default boolean isServerStarting() {
        return false;
    }

    /** If all workloads are host programs, their namespaces. The pages then leave out what concerns only Kubernetes. */
    default Optional<Set<String>> hostOnlyNamespaces() {
        return Optional.empty();
    }
}
