package dev.highlander.workloads.controller;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.lease.GuardReports;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import dev.highlander.workloads.injected.discovery.InjectedWorkloads;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** Reports injected workloads to the console, from memory, on the leader and on standbys. Their status is stored nowhere. Thread-safe. */
public record InjectedReports(InjectedWorkloads workloads, GuardCache guards, WatchedLeases leases,
        HolderHistory holders,
        InstantSource clock) {
    public Optional<WorkloadReport> of(WorkloadKey key) {
        return workloads.get(key).map(this::report);
    }

    public Optional<WorkloadInspection> inspect(WorkloadKey key) {
        return workloads.get(key)
                .map(workload -> WorkloadInspection.ofInjected(report(workload), workload.pods(), holders.of(key)));
    }

    private WorkloadReport report(InjectedWorkload workload) {
        WorkloadKey key = workload.key();
        GuardTarget target = workloads.target(key);
        Instant now = clock.instant();
        GuardSnapshot watched = leases.read(target, now);
        WorkloadReport report = workload.report(
                guards.recent(key).orElseGet(() -> GuardReports.of(watched)).under(target.pause()), watched,
                workloads.lastStatus(key));
        workloads.remember(key, report.status());
        return report;
    }
}
