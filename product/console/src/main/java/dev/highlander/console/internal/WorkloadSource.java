package dev.highlander.console.internal;

import dev.highlander.console.model.PauseView;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import java.util.List;
import java.util.Map;

/** The part of a {@link StatusSource} that the workload routes need. It can be implemented without a controller. */
public interface WorkloadSource {
    /** The workloads' tenant. */
    String tenant();

    /** Whether it is known that no controller leads. */
    boolean isLeaderless();

    /** The status of every workload, in the order in which they are shown. */
    List<WorkloadStatusView> workloads();

    /** The workloads with this name, in any namespace. */
    List<WorkloadStatusView> workloads(String name);

    /** The jobs with this name that have left the config file, and whose history is kept. */
    default List<WorkloadStatusView> removedJobs(String name) {
        return List.of();
    }

    /** The known pauses of single workloads. */
    Map<WorkloadControl.Name, PauseView> workloadPauses();

    /** The details of one of the {@link #workloads}. */
    WorkloadDetail detail(WorkloadStatusView workload);
}
