package dev.highlander.deploy;

import static dev.highlander.deploy.RuleSimulation.firing;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The alerts and the dashboard under changes of leaders, lost scrapes, deletions and restarts. Each tenant is one scenario.
 *
 * <p>Values are in promtool's notation, with two samples a minute: {@code 1x9} is a 1 and nine more, {@code 0+9x60} rises by 9 sixty times,
 * {@code _} is a missing sample, and {@code stale} ends a series. {@code BAD} stands for the value that raises the alert.
 */
@Tag("integration")
class AlertRulesTest {
    private static final String PREFIX = "k8_highlander_";
    private static final String LEADER = PREFIX + "is_leader{}";
    private static final String APP = "type='service',namespace='shop',name='app'";

    /** In a series, WORKLOAD stands for the labels of a workload. */
    private static final List<Signal> STATES = signals("""
            WorkloadUnhealthy        workload_healthy{WORKLOAD}                                0
            WorkloadGivenUp          workload_unhealthy{WORKLOAD,reason='RestartLimitReached'} 1
            WorkloadPaused           workload_paused{WORKLOAD}                                 1
            CronJobOverdue           cronjob_success_due_timestamp_seconds{name='job'}         0
            GuardVacant              guard_vacant{WORKLOAD}                                    1
            GuardAtRisk              guard_at_risk{WORKLOAD}                                   1
            GuardUnprotected         guard_protected{WORKLOAD}                                 0
            GuardOnWitnesses         guard_on_witnesses{WORKLOAD}                              1
            GuardAwaitingWitnesses   guard_awaiting_witnesses{WORKLOAD}                        1
            FailoverBlockedByStorage guard_failover_blocked{WORKLOAD,reason='VolumeInUse'}     1
            RaftMemberLagging        raft_member_lag_entries{member='c'}                       500
            RaftMemberSilent         raft_member_silent_seconds{member='c'}                    500
            """);
    private static final List<Signal> EVENTS = signals("""
            CronRunLost   workload_errors_total{WORKLOAD,error_type='run-failed'} 1
            GuardFailover guard_failovers_total{WORKLOAD,cause='expired'}         1
            """);
    private static final List<Signal> OF_CONTROLLERS = signals("""
            NoLeader              is_leader{}                           0
            NoStandby             is_leader{}                           1
            TwoLeaders            is_leader{}                           2
            TenantPaused          tenant_paused{}                       1
            LeadershipUnstable    leadership_acquisitions_total{}       0+1
            StoreFails            db_errors_total{}                     0+1
            EpochsLost            failover_errors_total{}               0+1
            ClusterUnreachable    cluster_health{}                      0
            ConfigurationRefused  config_last_reload_successful{}       0
            ConfigurationsDiffer  config_mismatch{}                     1
            RaftLogFailed         raft_log_failed{}                     1
            ShardDeadLetters      shard_controller_dead_letters{}       1
            ShardMoveStuck        shard_controller_moves_in_flight{}    1
            ShardWorkerCannotRead shard_controller_worker_cannot_read{} 1
            """);

    private final RuleSimulation rules = new RuleSimulation();
    @TempDir
    Path folder;

    /** An alert, and the series and value that raise it. */
    private record Signal(String alert, String series, String value) {
        String in(String tenant) {
            return "alertname='Highlander" + alert + "',tenant='" + tenant + "'";
        }
    }

    @Test
    void everyAlertIsTested() throws IOException {
        List<String> tested = new ArrayList<>(List.of("WorkloadCrashing", "Absent"));
        Stream.of(STATES, EVENTS, OF_CONTROLLERS).flatMap(List::stream).map(Signal::alert).forEach(tested::add);

        assertThat(Pattern.compile("alert: Highlander(\\w+)").matcher(Files.readString(RuleSimulation.RULES)).results())
                .map(match -> match.group(1)).containsExactlyInAnyOrderElementsOf(tested);
    }

    /** By minute 250, when the disturbances come, every alert fires. */
    @Test
    @Tag("long")
    void aStateFiresOnceAndUntilItEnds() throws Exception {
        controller(STATES, "killed", "a", "1x499 stale", "BADx499 stale");
        controller(STATES, "killed", "b", "0x501 1x200", "_x503 BADx200");
        controller(STATES, "handed-over", "a", "1x499 0x200", "BADx700");
        controller(STATES, "handed-over", "b", "0x499 1x200", "BADx700");
        controller(STATES, "unscraped", "a", "1x499 stale _x30 1x200", "BADx499 stale _x30 BADx200");
        controller(STATES, "restarted", "a", "1x499 stale 0 1x200", "BADx499 stale _ _ BADx200");
        controller(STATES, "deleted", "a", "1x700", "BADx499 stale");
        controller(STATES, "deleted-unscraped", "a", "1x499 stale _ 1x200", "BADx499 stale");
        controller(STATES, "uninstalled", "a", "1x499 stale", "BADx499 stale");
        for (Signal state : STATES) {
            for (String tenant : List.of("killed", "handed-over", "unscraped", "restarted")) {
                rules.expectPages(311, state.in(tenant), 1);
                rules.expect(311, firing(state.in(tenant)), 1);
            }
            Map.of("deleted", 250, "deleted-unscraped", 251, "uninstalled", 311).forEach((tenant, end) -> {
                rules.expectPages(311, state.in(tenant), 1);
                rules.expect(end, firing(state.in(tenant)), 0);
            });
        }
        rules.expectPages(311, "name!='',region=''", 0);
        rules.run(folder);
    }

    @Test
    void aGapNeitherResolvesNorDelaysNorRaisesAnAlert() throws Exception {
        controller(STATES, "killed", "a", "1x9 stale", "BADx9 stale");
        controller(STATES, "killed", "b", "0x11 1x30", "_x13 BADx30");
        rules.expect(10, firing("alertname='HighlanderWorkloadUnhealthy',tenant='killed',region='east'"), 1);
        rules.expectPages(16, "alertname='HighlanderGuardVacant',tenant='killed'", 1);

        controller(STATES, "deleted", "a", "1x40", "BAD stale");
        controller(STATES, "brief", "a", "1 stale _ _ 1x40", "BAD stale");
        rules.expectPages(14, "alertname!='HighlanderWorkloadGivenUp',tenant=~'deleted|brief'", 0);
        rules.run(folder);
    }

    @Test
    @Tag("long")
    void lostScrapesResolveNoAlertAboutControllers() throws Exception {
        rules.series(LEADER, "TenantPaused", "a", "1x499 stale _ 1x20");
        for (Signal signal : OF_CONTROLLERS) {
            rules.series(signal.series, signal.alert, "a", "BADx499 stale _ BADx20".replace("BAD", signal.value));
            String labels = signal.in(signal.alert.startsWith("Shard") ? "" : signal.alert);
            rules.expectPages(260, labels, 1);
            rules.expect(260, firing(labels), 1);
        }
        rules.expectPages(260, "alertname='HighlanderAbsent'", 0);
        rules.expectPages(275, "alertname='HighlanderAbsent'", 1);
        rules.run(folder);
    }

    @Test
    void eachFailurePagesOnce() throws Exception {
        controller(EVENTS, "old", "a", "1x39 stale _x25 1x40", "_x4 BADx35 stale _x25 BADx40");
        controller(EVENTS, "unscraped", "a", "1x4 stale _ 1x99", "_x4 BAD stale _ BADx99");
        controller(EVENTS, "killed", "a", "1x4 stale", "_x4 BAD stale");
        controller(EVENTS, "killed", "b", "0x5 1x99", "_x8 BADx99");
        controller(EVENTS, "first-scrape", "a", "_x4 1x99", "_x4 BADx99");
        controller(EVENTS, "restarted", "a", "1x39 stale 1x60", "_x4 BADx35 stale");
        controller(EVENTS, "again-unscraped", "a", "1x39 stale _x25 1x40", "_x4 BADx35 stale _x25 2x40");
        controller(EVENTS, "again-restarted", "a", "1x39 stale 1x60", "_x4 BADx35 stale _ BADx60");
        controller(EVENTS, "again-at-restart", "a", "1x39 stale 1x60", "_x4 BADx35 stale BADx60");
        rules.series(PREFIX + "db_operations_total{}", "again-at-restart", "a", "0+9x39 stale 0+9x60");
        for (Signal event : EVENTS) {
            for (String tenant : List.of("old", "unscraped", "killed", "first-scrape", "restarted", "again-unscraped",
                    "again-restarted", "again-at-restart")) {
                rules.expect(10, firing(event.in(tenant)), 1);
                rules.expectPages(48, event.in(tenant), tenant.startsWith("again") ? 2 : 1);
                rules.expect(48, firing(event.in(tenant)), 0);
            }
        }
        rules.run(folder);
    }

    @Test
    void crashesAddUpOverLeadersAndRestarts() throws Exception {
        List<Signal> crashes = signals(
                "WorkloadCrashing workload_errors_total{WORKLOAD,error_type='process-failed'} 1");
        controller(crashes, "killed", "a", "1x9 stale", "_ 1x3 2x4 stale");
        controller(crashes, "killed", "b", "0x9 1x60", "_x12 1x3 2x60");
        controller(crashes, "restarted", "a", "1x9 stale 1x60", "_ 1x3 2x4 stale _ 1x3 2x60");
        controller(crashes, "three", "a", "1x9 stale _x3 1x60", "_ 1x3 2x4 stale _x3 3x60");
        controller(crashes, "old", "a", "1x60", "9x60");
        Map.of("killed", 1, "restarted", 1, "three", 0, "old", 0).forEach((tenant, pages) -> {
            rules.expectPages(25, crashes.getFirst().in(tenant), pages);
            rules.expect(25, firing(crashes.getFirst().in(tenant)), 0);
        });
        rules.run(folder);
    }

    @Test
    void aFailedWriteIsGivenUpOnlyIfItWasRefused() throws Exception {
        List<Signal> failed = signals("WorkloadGivenUp workload_unhealthy{WORKLOAD,reason='WriteFailed'} 1");
        controller(failed, "transient", "a", "1x30", "BADx30");
        controller(failed, "refused", "a", "1x30", "_ BADx30");
        rules.series(PREFIX + "workload_errors_total{error_type='refused'," + APP + "}", "refused", "a", "_ 1x30");
        rules.expectPages(15, failed.getFirst().in("transient"), 0);
        rules.expect(15, firing(failed.getFirst().in("refused") + ",error_type='refused',reason=''"), 1);
        rules.run(folder);
    }

    @Test
    void replacingOneLeaderAfterAnotherIsNoFlapping() throws Exception {
        for (int pod = 1; pod <= 5; pod++) {
            rules.series(PREFIX + "leadership_acquisitions_total{}", "t", "pod" + pod, "0x" + 2 * pod + " 1 1 stale");
        }
        rules.expectPages(10, "alertname='HighlanderLeadershipUnstable'", 0);
        rules.run(folder);
    }

    @Test
    void theDashboardFollowsTheWorkload() throws Exception {
        controller(STATES, "t", "a", "1x9 stale _ 1x4 stale", "BADx9 stale _ BADx4 stale");
        controller(STATES, "t", "b", "0x15 1x9", "BADx19 stale");
        rules.series(EVENTS.getFirst().series, "t", "a", "_x4 1x5 stale _ 1x4 stale");
        for (int minute = 0; minute <= 11; minute++) {
            for (String panel : List.of("Not as wanted", "Paused", "Without a holder")) {
                rules.expect(minute, query(panel), minute < 10 ? 1 : 0);
            }
            rules.expect(minute, "count(" + query("Workloads") + ")", minute < 10 ? 1 : 0);
            rules.expect(minute, query("What went wrong"), minute == 2 ? 1 : 0);
        }
        rules.run(folder);
    }

    /** Adds a controller with these values of {WORKLOADcode is_leader} and of each signal, where BAD is the value that raises its alert. */
    private void controller(List<Signal> signals, String tenant, String name, String leads, String values) {
        rules.series(LEADER, tenant, name, leads);
        signals.forEach(signal -> rules.series(signal.series, tenant, name, values.replace("BAD", signal.value)));
    }

    private static String query(String title) throws IOException {
        JsonNode dashboard = new ObjectMapper()
                .readTree(RuleSimulation.RULES.resolveSibling("dashboard.json").toFile());
        JsonNode panel = dashboard.path("panels").valueStream()
                .filter(each -> each.has("targets") && each.path("title").asText().equals(title)).findFirst()
                .orElseThrow();
        return panel.at("/targets/0/expr").asText().replace("$__rate_interval", "1m").replaceAll("\\$(job|tenant)",
                ".*");
    }

    private static List<Signal> signals(String table) {
        return table.lines().map(line -> line.replace("WORKLOAD", APP).split(" +", -1))
                .map(cells -> new Signal(cells[0], (cells[1].startsWith("shard_") ? "" : PREFIX) + cells[1], cells[2]))
                .toList();
    }
}
