package dev.highlander.console.metrics;

import dev.highlander.console.model.ControllerStatus;
import dev.highlander.console.model.RaftView;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.console.model.WorkloadStatusView.Kind;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Gauges that are read from a {@link StatusSource} at each scrape. */
public final class StateMetrics {
    private static final Map<Kind, String> PER_KIND = Map.of(Kind.PROCESS, "process_status", Kind.SERVICE,
            "service_status",
            Kind.PERSISTENT, "persistent_status", Kind.CRON_JOB, "cronjob_status");

    private StateMetrics() {}

    /** Adds the metrics to a registry. */
    public static void register(PrometheusRegistry registry, StatusSource source) {
        controller(registry, source, "is_leader", "Whether this controller leads.",
                c -> c.leadership().isLeader() ? 1 : 0);
        controller(registry, source, "last_leader_transition_timestamp_seconds", "When leadership last changed.",
                c -> c.leadership().lastTransition().map(at -> at.toEpochMilli() / 1e3).orElse(0.0));
        controller(registry, source, "leadership_epoch", "The epoch (fencing token) of the leader's lease.",
                c -> c.leadership().epoch());
        controller(registry, source, "controller_state", "Whether the controller is normal (1) or degraded (0).",
                c -> c.state() == ControllerStatus.State.Normal ? 1 : 0);
        workloads(registry, source);
        new GuardMetrics(registry, () -> distinct(source.workloads())).register();
        new CronMetrics(registry, () -> distinct(source.workloads())).register();
        pauses(registry, source);
        configuration(registry, source);
        raft(registry, source);
        clusters(registry, source);
        plain(registry, "system_load", "The machine's one-minute load average.",
                () -> ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        plain(registry, "goroutine_count", "Live platform threads; the name is the Go controller's.",
                () -> ManagementFactory.getThreadMXBean().getThreadCount());
        plain(registry, "memory_usage_bytes", "Memory in use on the heap.",
                () -> ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    }

    private static void pauses(PrometheusRegistry registry, StatusSource source) {
        plain(registry, "tenant_paused", "Whether the whole tenant is paused.",
                () -> source.tenantPause().isPresent() ? 1 : 0);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "workload_paused")
                .help("Whether a workload is paused, by name or with its tenant. A pause that outlives its workload counts too.")
                .labelNames("type", "name", "namespace").callback(gauge -> {
                    Map<WorkloadControl.Name, Boolean> paused = new HashMap<>();
                    source.workloads().forEach(workload -> paused.put(workload.fullName(), workload.paused()));
                    source.workloadPauses().keySet().forEach(name -> paused.put(name, true));
                    paused.forEach((name, value) -> gauge.call(value ? 1 : 0, name.kind().type(), name.name(),
                            name.namespace()));
                }).register(registry);
    }

    private static void workloads(PrometheusRegistry registry, StatusSource source) {
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "workload_status")
                .help("Whether a workload is active.")
                .labelNames("type", "name", "namespace").callback(gauge -> distinct(source.workloads()).forEach(
                        workload -> gauge.call(workload.active() ? 1 : 0, workload.kind().type(), workload.name(),
                                workload.namespace())))
                .register(registry);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "workload_healthy")
                .help("Whether a workload is in its desired state: runs and is ready, has completed, or is suspended.")
                .labelNames("type", "name", "namespace").callback(gauge -> distinct(source.workloads()).forEach(
                        workload -> gauge.call(workload.healthy() ? 1 : 0, workload.kind().type(), workload.name(),
                                workload.namespace())))
                .register(registry);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "workload_unhealthy")
                .help("1 for each workload that is not healthy, with the reason of its Healthy condition.")
                .labelNames("type", "name", "namespace", "reason").callback(
                        gauge -> distinct(source.workloads()).stream().filter(workload -> !workload.healthy())
                                .forEach(workload -> gauge.call(1, workload.kind().type(), workload.name(),
                                        workload.namespace(),
                                        workload.details().getOrDefault("reason", workload.phase()).toString())))
                .register(registry);
        PER_KIND.forEach((kind, name) -> GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + name)
                .help("Whether a " + kind.type() + " is active.").labelNames("name", "namespace")
                .callback(gauge -> distinct(source.workloads()).stream().filter(workload -> workload.kind() == kind)
                        .forEach(workload -> gauge.call(workload.active() ? 1 : 0, workload.name(),
                                workload.namespace())))
                .register(registry));
    }

    /** Removes duplicates, since two samples with the same labels would fail the whole scrape. */
    private static List<WorkloadStatusView> distinct(List<WorkloadStatusView> workloads) {
        Set<List<Object>> seen = new HashSet<>();
        return workloads.stream().filter(w -> seen.add(List.of(w.kind(), w.namespace(), w.name()))).toList();
    }

    private static void configuration(PrometheusRegistry registry, StatusSource source) {
        plain(registry, "config_mismatch",
                "Whether another controller of the tenant is configured with other workloads.",
                () -> source.configMismatch().isPresent() ? 1 : 0);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "config_last_reload_successful")
                .help("Whether the last reload of the configuration file succeeded.")
                .callback(gauge -> source.configuration()
                        .ifPresent(view -> gauge.call(view.refused().isEmpty() ? 1 : 0)))
                .register(registry);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "config_last_reload_success_timestamp_seconds")
                .help("When the configuration in force was loaded.")
                .callback(gauge -> source.configuration()
                        .ifPresent(view -> gauge.call(view.loadedAt().toEpochMilli() / 1e3)))
                .register(registry);
    }

    /** These gauges have no sample unless the lease store is Raft. */
    private static void raft(PrometheusRegistry registry, StatusSource source) {
        raft(registry, source, "raft_term", "Raft's term.", RaftView::term);
        raft(registry, source, "raft_is_leader", "Whether this node leads its Raft group.",
                view -> view.role().equals("leader") ? 1 : 0);
        raft(registry, source, "raft_commit_index", "The index of the last committed log entry.",
                RaftView::committed);
        raft(registry, source, "raft_apply_index", "The index of the last log entry that this node has applied.",
                RaftView::applied);
        raft(registry, source, "raft_leader_changes", "How often this node has seen another leader since it started.",
                RaftView::elections);
        raft(registry, source, "raft_voters", "How many nodes vote.",
                view -> view.members().stream().filter(RaftView.Member::votes).count());
        raftMembers(registry, source, "raft_member_lag_entries",
                "A member's lag in log entries; only on the leader.", RaftView.Member::behind, 1);
        raftMembers(registry, source, "raft_member_silent_seconds",
                "Time since a member's last response; only on the leader.", RaftView.Member::silent, 1e-3);
    }

    private static void raft(PrometheusRegistry registry, StatusSource source, String name, String help,
            ToDoubleFunction<RaftView> value) {
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + name).help(help)
                .callback(gauge -> source.raft().ifPresent(view -> gauge.call(value.applyAsDouble(view))))
                .register(registry);
    }

    private static void raftMembers(PrometheusRegistry registry, StatusSource source, String name, String help,
            ToLongFunction<RaftView.Member> value, double unit) {
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + name).help(help).labelNames("member")
                .callback(gauge -> source.raft().stream().flatMap(view -> view.members().stream())
                        .filter(member -> value.applyAsLong(member) >= 0)
                        .forEach(member -> gauge.call(value.applyAsLong(member) * unit, member.id())))
                .register(registry);
    }

    private static void clusters(PrometheusRegistry registry, StatusSource source) {
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "cluster_health")
                .help("Whether the cluster's API server answers.")
                .labelNames("cluster").callback(gauge -> {
                    ControllerStatus controller = source.controller();
                    gauge.call(controller.clusterHealthy() ? 1 : 0, controller.clusterName());
                }).register(registry);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "cluster_priority")
                .help("1 for the cluster in which workloads run, 2 for one that stands by.")
                .labelNames("cluster").callback(gauge -> {
                    String own = source.controller().clusterName();
                    String active = source.activeCluster().orElse(own);
                    gauge.call(1, active);
                    if (!active.equals(own)) {
                        gauge.call(2, own);
                    }
                })
                .register(registry);
    }

    private static void controller(PrometheusRegistry registry, StatusSource source, String name, String help,
            ToDoubleFunction<ControllerStatus> value) {
        plain(registry, name, help, () -> value.applyAsDouble(source.controller()));
    }

    private static void plain(PrometheusRegistry registry, String name, String help,
            DoubleSupplier value) {
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + name).help(help)
                .callback(gauge -> gauge.call(value.getAsDouble()))
                .register(registry);
    }
}
