package dev.highlander.console.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.model.GuardView;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.console.model.WorkloadStatusView.Kind;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuardMetricsTest {
    @ParameterizedTest
    @CsvSource({"SERVICE, Pending, '', 1, 1", "PROCESS, Failed, '', 0, 1", "PROCESS, Pending, a, 0, 0",
        "PROCESS, Suspended, '', 0, 0", "PROCESS, Completed, '', 1, 0", "PROCESS, Unknown, '', 0, 0",
        "CRON_JOB, Scheduled, '', 0, 0", "CRON_JOB, Scheduled, '', 1, 1"})
    void aLeaseIsVacantOnlyIfItsWorkloadShouldRun(Kind kind, String phase, String holder, int standbys, double vacant) {
        GuardView guard = new GuardView(holder, 3, standbys, GuardView.Protection.Off,
                GuardView.Failover.of("", "", 0));
        assertThat(samples(workload(kind, phase, Optional.of(guard)), "guard_vacant")).containsExactly(vacant);
    }

    @ParameterizedTest
    @CsvSource({"PERSISTENT, db-0, 1", "PERSISTENT, 'db-0,db-1', 0", "SERVICE, web, 0"})
    void aPersistentSetIsVacantIfOneOfItsPodsHoldsNoLease(Kind kind, String holders, double vacant) {
        GuardView guard = new GuardView(holders, 3, 0, GuardView.Protection.Off, GuardView.Failover.of("", "", 0));
        assertThat(samples(new WorkloadStatusView(kind, "n", "w", true, false, "Running", 0, Optional.empty(), "", "",
                Map.of("updatedReplicas", 2), Optional.of(guard)), "guard_vacant")).containsExactly(vacant);
    }

    @Test
    void onlyAKnownVerdictHasASample() {
        WorkloadStatusView workload = workload(Kind.PROCESS, "Running", Optional.empty());
        assertThat(samples(workload.withVerdict(Map.of("state", "at-risk")), "guard_at_risk")).containsExactly(1.0);
        assertThat(samples(workload.withVerdict(Map.of("state", "fails-over")), "guard_at_risk")).containsExactly(0.0);
        assertThat(samples(workload.withVerdict(Map.of("state", "unknown")), "guard_at_risk")).isEmpty();
    }

    @Test
    void theGaugesComeFromTheTypedView() {
        WorkloadStatusView workload = workload(Kind.PROCESS, "Running", Optional.of(new GuardView("a", 3, 1,
                GuardView.Protection.OnWitnesses, GuardView.Failover.of("not a time", "expired", 2000))));
        assertThat(samples(workload, "guard_epoch")).containsExactly(3.0);
        assertThat(samples(workload, "guard_last_gap_seconds")).containsExactly(2.0);
        assertThat(samples(workload, "guard_protected")).containsExactly(1.0);
        assertThat(samples(workload, "guard_awaiting_witnesses")).containsExactly(0.0);
        assertThat(samples(workload(Kind.PROCESS, "Pending", Optional.empty()), "guard_vacant")).isEmpty();
    }

    @Test
    void theOutageHasASampleOnlyIfItWasMeasured() {
        assertThat(samples(workload(Kind.PROCESS, "Running", Optional.empty()), "guard_last_outage_seconds")).isEmpty();
        assertThat(samples(
                new WorkloadStatusView(Kind.PROCESS, "n", "w", true, true, "Running", 0, Optional.empty(), "", "",
                        Map.of("lastFailoverOutageMillis", 24_500L)),
                "guard_last_outage_seconds")).containsExactly(24.5);
    }

    @Test
    void aBlockedFailoverHasASampleOnlyWhileItLasts() {
        assertThat(samples(workload(Kind.PROCESS, "Running", Optional.empty()), "guard_failover_blocked")).isEmpty();
        assertThat(samples(new WorkloadStatusView(Kind.PROCESS, "n", "w", false, false, "Pending", 0, Optional.empty(),
                "", "", Map.of("failoverBlocked", "UnfencedVolume")), "guard_failover_blocked")).containsExactly(1.0);
    }

    private static WorkloadStatusView workload(Kind kind, String phase, Optional<GuardView> guard) {
        return new WorkloadStatusView(kind, "n", "w", false, false, phase, 0, Optional.empty(), "", "", Map.of(),
                guard);
    }

    private static List<Double> samples(WorkloadStatusView workload, String name) {
        PrometheusRegistry registry = new PrometheusRegistry();
        new GuardMetrics(registry, () -> List.of(workload)).register();
        return registry.scrape((HighlanderMetrics.PREFIX + name)::equals).stream()
                .flatMap(gauge -> ((GaugeSnapshot) gauge).getDataPoints().stream())
                .map(GaugeSnapshot.GaugeDataPointSnapshot::getValue).toList();
    }
}
