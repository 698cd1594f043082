package dev.highlander.console.model;

import java.util.List;
import java.util.Map;

/** The part of a {@link StatusSource} that the routes for single workloads need, which can be had without a controller. */
public interface WorkloadSource {
    /** The workloads' tenant. */
    String tenant();

    /** Whether it is known that no controller leads. */
    boolean isLeaderless();

    /** The status of every workload, in the order in which they are shown. */
    List<WorkloadStatusView> workloads();

    /** Those of them with one name, in any namespace. */
    List<WorkloadStatusView> workloads(String name);

    /** The known pauses of single workloads. */
    Map<WorkloadControl.Name, PauseView> workloadPauses();

    /** Everything about one of the {@link #workloads}. */
    WorkloadDetail detail(WorkloadStatusView workload);
}
