package dev.highlander.console.internal;

import dev.highlander.console.model.PauseView;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import java.util.List;
import java.util.Map;

/** Adapts a controller's {@link StatusSource} to a {@link WorkloadSource}. */
public record ControllerWorkloads(StatusSource source) implements WorkloadSource {
    @Override
    public String tenant() {
        return source.controller().tenant();
    }

    @Override
    public boolean isLeaderless() {
        return source.controller().leadership().currentLeader().isEmpty();
    }

    @Override
    public List<WorkloadStatusView> workloads() {
        return source.workloads();
    }

    @Override
    public List<WorkloadStatusView> workloads(String name) {
        return source.workloads(name);
    }

    @Override
    public List<WorkloadStatusView> removedJobs(String name) {
        return source.removedJobs(name);
    }

    @Override
    public Map<WorkloadControl.Name, PauseView> workloadPauses() {
        return source.workloadPauses();
    }

    @Override
    public WorkloadDetail detail(WorkloadStatusView workload) {
        return source.detail(workload);
    }
}
