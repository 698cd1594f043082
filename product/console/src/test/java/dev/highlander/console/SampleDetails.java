package dev.highlander.console;

import dev.highlander.console.model.EventView;
import dev.highlander.console.model.Timeline;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadDetail.Cause;
import dev.highlander.console.model.WorkloadDetail.Condition;
import dev.highlander.console.model.WorkloadDetail.Container;
import dev.highlander.console.model.WorkloadDetail.Cron;
import dev.highlander.console.model.WorkloadDetail.Pod;
import dev.highlander.console.model.WorkloadDetail.Run;
import dev.highlander.console.model.WorkloadStatusView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Details of the sample's workloads: a guarded one with failovers, a cron job, a broken one, and one that ran twice. */
record SampleDetails(Instant now) {
    WorkloadDetail of(WorkloadStatusView workload) {
        return switch (workload.name()) {
            case "id-generator" -> guarded();
            case "daily-report", "backup" -> cron();
            case "legacy-importer" -> broken();
            case "heartbeat" -> overlapped();
            default -> WorkloadDetail.of(workload);
        };
    }

    private WorkloadDetail guarded() {
        return new WorkloadDetail(new Cause("Running", "pod id-generator-b is running and ready"), true,
                List.of(new Condition("Healthy", "True", "Running", "", ago(600))),
                Map.of("image", "example/ids:1.4", "env", Map.of("DB_PASSWORD", "<hidden>"), "guard",
                        Map.of("standbys", 1, "leaseDuration", "15s")),
                List.of(running("id-generator-c", "node-c", "standby", 590),
                        running("id-generator-b", "node-b", "holder", 4000)),
                List.of(new EventView(now.minusSeconds(590), false, "Started", "Pod billing/id-generator-c",
                        "Started container main", 1),
                        new EventView(now.minusSeconds(600), true, "Failover", "WorkloadProcess billing/id-generator",
                                "pod id-generator-b holds the lease with epoch 3, after id-generator-a; cause expired, gap 15000 ms",
                                1)),
                Optional.empty(),
                new Timeline("lease", ago(7000), "no-overlap", "No two instances held the lease at once.", List.of(
                        held("id-generator-b", "node-b", 3, ago(600), Optional.empty(), "", ""),
                        between("gap", "", 615, 600),
                        held("id-generator-a", "node-a", 2, ago(4100), ago(615), "expired",
                                "the lease expired after its last renewal"),
                        between("gap", "", 4101, 4100),
                        held("id-generator-pod", "", 1, Optional.empty(), ago(4101), "switchover", "switchover"))));
    }

    private WorkloadDetail cron() {
        return new WorkloadDetail(new Cause("Scheduled", "waiting for the next scheduled time"), false, List.of(),
                Map.of("image", "example/report:2", "schedule", "30 10 * * *", "timeZone", "Europe/Berlin"), List.of(),
                List.of(new EventView(now.minusSeconds(95_000), true, "BackoffLimitExceeded",
                        "Job default/daily-report-29556570", "Job has reached the specified backoff limit", 1)),
                Optional.of(new Cron("30 10 * * *", "Europe/Berlin", false, ago(-77_400), List.of(
                        new Run("daily-report-29558010", ago(9000), ago(9000), ago(8700), "Succeeded", "", "Succeeded",
                                0, "", ""),
                        new Run("daily-report-x7k2p", Optional.empty(), ago(50_000), ago(49_720), "Succeeded", "",
                                "Succeeded", 0, "", ""),
                        new Run("daily-report-29556570", ago(95_400), ago(95_400), ago(95_000), "Failed",
                                "BackoffLimitExceeded", "Failed", 0, "", "")),
                        Optional.of(new WorkloadDetail.Backlog("2 of 7 times succeeded, 1 failed, 4 waiting", 7, 4, 0,
                                2, 1, 0, 0, ago(500_000), List.of(new WorkloadDetail.FailedTime(
                                        now.minusSeconds(586_400), "daily-report-btp3k200", "DeadlineExceeded")))))),
                new Timeline("pods", ago(90_000), "no-overlap", "No two instances ran at once.", List.of(
                        new Timeline.Entry("gap", "", "", "", "", Optional.empty(), ago(8700), Optional.empty(), true,
                                "", ""),
                        held("daily-report-29558010-q", "node-a", 7, ago(9000), ago(8700), "Completed",
                                "exited with code 0"))));
    }

    private WorkloadDetail broken() {
        String why = "main exited with code 1; failed 6 times in a row, and maxRestarts is 5";
        return new WorkloadDetail(new Cause("RestartLimitReached", why), false,
                List.of(new Condition("Healthy", "False", "RestartLimitReached", why, ago(600))),
                Map.of("image", "example/importer:0.9", "script",
                        Map.of("commands", List.of("echo '<img src=x onerror=alert(1)>'", "import --all"))),
                List.of(new Pod("legacy-importer-pod", "Failed", "node-a", "", false, 0, ago(660), "",
                        List.of(new Container("main", "example/importer:0.9", "terminated", "Error",
                                "import: <b>not found</b>", 0, Optional.of(1))))),
                List.of(new EventView(now.minusSeconds(600), true, "RestartLimitReached",
                        "Pod billing/legacy-importer-pod", why, 1, true)),
                Optional.empty(),
                new Timeline("pods", ago(90_000), "no-overlap", "No two instances ran at once.", List.of(
                        new Timeline.Entry("gap", "", "", "", "", Optional.empty(), ago(600), Optional.empty(), true,
                                "", ""),
                        held("legacy-importer-pod", "node-a", 7, ago(655), ago(600), "Error", "exited with code 1"))));
    }

    private WorkloadDetail overlapped() {
        return new WorkloadDetail(new Cause("Running", "pod heartbeat-pod is running and ready"), false, List.of(),
                Map.of("image", "busybox"), List.of(running("heartbeat-pod", "node-a", "", 7200)), List.of(),
                Optional.empty(),
                new Timeline("pods", ago(90_000), "overlap", "Two instances ran at once: 1 overlap.", List.of(
                        between("overlap", "heartbeat-old,heartbeat-pod", 7200, 7140),
                        held("heartbeat-pod", "node-a", 7, ago(7200), Optional.empty(), "", ""),
                        held("heartbeat-old", "node-b", 6, ago(20_000), ago(7140), "Error", "exited with code 143"),
                        between("unknown", "", 20_300, 20_000),
                        held("heartbeat-older", "node-c", 5, ago(80_000), Optional.empty(), "Unconfirmed",
                                "the pod was removed before its node reported a stop"))));
    }

    private Pod running(String name, String node, String role, long age) {
        return new Pod(name, "Running", node, role, !role.equals("standby"), 0, ago(age), "",
                List.of(new Container("main", "example/ids:1.4", "running", "", "", 0, Optional.empty())));
    }

    private static Timeline.Entry held(String pod, String node, long epoch, Optional<Instant> from,
            Optional<Instant> to, String reason, String message) {
        return new Timeline.Entry("held", "", pod, node, "primary", Optional.of(epoch), from, to, reason.isEmpty(),
                reason, message);
    }

    private Timeline.Entry between(String type, String pods, long from, long to) {
        return new Timeline.Entry(type, "", pods, "", "", Optional.empty(), ago(from), ago(to), false, "",
                type.equals("unknown") ? "heartbeat-older may still have been running" : "");
    }

    private Optional<Instant> ago(long seconds) {
        return Optional.of(now.minusSeconds(seconds));
    }
}
