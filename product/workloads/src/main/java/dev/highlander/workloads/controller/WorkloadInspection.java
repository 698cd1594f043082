package dev.highlander.workloads.controller;

import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.guard.holders.HolderHistory;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;

/**
 * Everything that a controller's caches hold of one workload.
 *
 * @param spec absent if it is invalid
 * @param cron of a cron job whose CronJob exists
 */
public record WorkloadInspection(WorkloadReport report, Optional<WorkloadSpec> spec, List<Pod> pods,
        Optional<CronState> cron, RunHistory.Exit lastExit, HolderHistory.Known holders) {
    /** Of an injected workload, which has no spec and no runs. */
    public static WorkloadInspection ofInjected(WorkloadReport report, List<Pod> pods, HolderHistory.Known holders) {
        return new WorkloadInspection(report, Optional.empty(), pods, Optional.empty(), RunHistory.EMPTY.lastExit(),
                holders);
    }
}
