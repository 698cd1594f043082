package dev.highlander.console.internal;

import dev.highlander.console.model.PauseView;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import java.util.List;
import java.util.Map;

/**
 * The workloads as a caller with the role {@code run} sees them. The routes resolve every name, namespace and kind in
 * this view, so no response can depend on another workload, or on whether it exists.
 */
record ListedJobs(WorkloadSource all, Caller caller) implements WorkloadSource {
    @Override
    public String tenant() {
        return all.tenant();
    }

    @Override
    public boolean isLeaderless() {
        return all.isLeaderless();
    }

    @Override
    public List<WorkloadStatusView> workloads() {
        return all.workloads().stream().filter(this::isListed).toList();
    }

    @Override
    public List<WorkloadStatusView> workloads(String name) {
        return all.workloads(name).stream().filter(this::isListed).toList();
    }

    @Override
    public List<WorkloadStatusView> removedJobs(String name) {
        return all.removedJobs(name).stream().filter(this::isListed).toList();
    }

    @Override
    public Map<WorkloadControl.Name, PauseView> workloadPauses() {
        return Map.of();
    }

    @Override
    public WorkloadDetail detail(WorkloadStatusView workload) {
        throw new InvalidRequest(403, caller.describeJobs());
    }

    /** An injected CronJob cannot be started here, and has no runs. */
    private boolean isListed(WorkloadStatusView workload) {
        return caller.lists(workload.fullName()) && !workload.details().containsKey("injected");
    }
}
