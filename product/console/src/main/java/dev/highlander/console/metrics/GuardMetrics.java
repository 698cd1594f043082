package dev.highlander.console.metrics;

import dev.highlander.console.model.GuardView;
import dev.highlander.console.model.GuardView.Protection;
import dev.highlander.console.model.WorkloadStatusView;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Stream;

/** The gauges of guarded workloads. */
final class GuardMetrics {
    /** Phases in which no holder is expected, or the last known holder may be stale. */
    private static final Set<String> IDLE_PHASES = Set.of("Suspended", "Completed", "Stopping", "Unknown");

    private final PrometheusRegistry registry;
    private final Supplier<List<WorkloadStatusView>> workloads;

    GuardMetrics(PrometheusRegistry registry, Supplier<List<WorkloadStatusView>> workloads) {
        this.registry = registry;
        this.workloads = workloads;
    }

    void register() {
        protection("guard_protected",
                "Whether witnesses would keep a guarded workload running through an outage of the API server.",
                Set.of(Protection.Protected, Protection.OnWitnesses));
        protection("guard_on_witnesses",
                "Whether a guarded workload runs on its witnesses, because its lease cannot be renewed.",
                Set.of(Protection.OnWitnesses));
        protection("guard_awaiting_witnesses",
                "Whether a guarded workload's failover waits for the outage tolerance, because no witness clears it.",
                Set.of(Protection.AwaitingWitnesses));
        gauge("guard_epoch", "The epoch of a guarded workload's present or last holder.", _ -> true,
                (_, guard) -> guard.epoch());
        gauge("guard_standbys", "Standby pods of a guarded workload.", _ -> true, (_, guard) -> guard.standbys());
        gauge("guard_last_gap_seconds",
                "For how long a guarded workload's lease had no live holder when it last changed hands.", _ -> true,
                (_, guard) -> guard.lastFailover().gap().toMillis() * 0.001);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "guard_last_outage_seconds")
                .help("From the old holder's last sign of life until the new one was ready, when a guarded workload's lease last changed hands.")
                .labelNames("type", "name", "namespace").callback(gauge -> workloads.get().forEach(workload -> {
                    if (workload.details().get("lastFailoverOutageMillis") instanceof Number millis) {
                        gauge.call(millis.doubleValue() / 1000, workload.kind().type(), workload.name(),
                                workload.namespace());
                    }
                })).register(registry);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "guard_at_risk")
                .help("1 if a guarded workload would not survive the loss of its node, 0 if it would fail over; absent if that is unknown.")
                .labelNames("type", "name", "namespace").callback(gauge -> workloads.get().forEach(workload -> {
                    if (workload.atRisk() || workload.failsOver()) {
                        gauge.call(workload.atRisk() ? 1 : 0, workload.kind().type(), workload.name(),
                                workload.namespace());
                    }
                })).register(registry);
        gauge("guard_vacant", "Whether a guarded workload should run, and no pod holds its lease.", _ -> true,
                (workload, guard) -> isVacant(workload, guard) ? 1 : 0);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "guard_failover_blocked")
                .help("1 while a guarded workload's pod or volume is left on a lost node, with the reason of the condition FailoverBlocked.")
                .labelNames("type", "name", "namespace", "reason")
                .callback(gauge -> workloads.get().forEach(workload -> {
                    if (workload.details().get("failoverBlocked") instanceof String reason) {
                        gauge.call(1, workload.kind().type(), workload.name(), workload.namespace(), reason);
                    }
                })).register(registry);
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + "guard_holder")
                .help("1 for the pod that holds a guarded workload's lease.")
                .labelNames("type", "name", "namespace", "holder")
                .callback(gauge -> workloads.get()
                        .forEach(workload -> workload.guard().map(GuardView::holder).filter(holder -> !holder.isEmpty())
                                .ifPresent(holder -> gauge.call(1, workload.kind().type(), workload.name(),
                                        workload.namespace(), holder))))
                .register(registry);
    }

    /** A cron job needs a holder only while a run waits at its gate, where it counts as a standby. */
    private static boolean isVacant(WorkloadStatusView workload, GuardView guard) {
        int holders = guard.holder().isEmpty() ? 0 : guard.holder().split(",", -1).length;
        return holders < leases(workload) && !IDLE_PHASES.contains(workload.phase())
                && (workload.kind() != WorkloadStatusView.Kind.CRON_JOB || guard.standbys() > 0);
    }

    /** Each pod of a persistent set has a lease of its own. During an update this counts the pods of one revision. */
    private static int leases(WorkloadStatusView workload) {
        return Stream.of("currentReplicas", "updatedReplicas")
                .filter(_ -> workload.kind() == WorkloadStatusView.Kind.PERSISTENT)
                .mapToInt(name -> workload.details().get(name) instanceof Number count ? count.intValue() : 0)
                .reduce(1, Math::max);
    }

    private void protection(String name, String help, Set<Protection> states) {
        gauge(name, help, guard -> guard.protection() != Protection.Off,
                (_, guard) -> states.contains(guard.protection()) ? 1 : 0);
    }

    private void gauge(String name, String help, Predicate<GuardView> sampled,
            ToDoubleBiFunction<WorkloadStatusView, GuardView> value) {
        GaugeWithCallback.builder().name(HighlanderMetrics.PREFIX + name).help(help)
                .labelNames("type", "name", "namespace")
                .callback(gauge -> workloads.get()
                        .forEach(workload -> workload.guard().filter(sampled)
                                .ifPresent(guard -> gauge.call(value.applyAsDouble(workload, guard),
                                        workload.kind().type(), workload.name(), workload.namespace()))))
                .register(registry);
    }
}
