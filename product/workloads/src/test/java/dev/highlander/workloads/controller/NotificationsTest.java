package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.ResourceAmounts;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.injected.manifest.InjectOptions;
import dev.highlander.workloads.injected.manifest.Injector;
import dev.highlander.workloads.injected.manifest.Manifest;
import dev.highlander.workloads.report.notify.LoopbackReceiver;
import dev.highlander.workloads.report.notify.Sender;
import dev.highlander.workloads.report.notify.ServerProblem;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader stores nothing of its notifications when it stops, so stopping one is the same as killing it. The clock starts at 12:00:30. */
@Timeout(400)
@Tag("integration")
class NotificationsTest {
    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();
    @AutoClose
    private final LoopbackReceiver hook = new LoopbackReceiver();
    @AutoClose
    private final Sender sender = hook.sender(Duration.ofHours(1));

    private Map<ServerProblem, String> problems = Map.of();

    NotificationsTest() throws Exception {}

    @Test
    void aFailureOutlivesLeadersAndReceiversThatHangOrFail() {
        start("schedule: '1 12 * * *'");
        cluster.pass(Duration.ofSeconds(30));
        Pod pod = started(1);
        cluster.stopLeader();
        cluster.kubelet.exit(pod, 3);
        cluster.lead();
        for (int status : List.of(LoopbackReceiver.HANG, 429, 500)) {
            hook.status = status;
            tickUntil(() -> hook.to("json").stream().anyMatch(request -> request.status() == status));
            if (status == LoopbackReceiver.HANG) {
                cluster.leader().orders().run(new WorkloadKey(WorkloadKind.CRON_JOB, "default", "backup"));
                cluster.kubelet.exit(started(2), 0);
            }
            cluster.stopLeader();
            cluster.lead();
        }
        hook.status = 200;
        tickUntil(() -> events().size() == 2 && isDrained());

        assertThat(events()).containsExactly("backup RunFailed", "backup Recovered");
        assertThat(hook.to("json").stream().map(LoopbackReceiver.Request::body).distinct()).hasSize(2).first()
                .asString().contains("code 3");
        assertThat(hook.to("ping")).filteredOn(request -> request.status() == 200).map(LoopbackReceiver.Request::uri)
                .endsWith("/ping?key=secret").doesNotHaveDuplicates();
        cluster.stopLeader();
        cluster.lead();
        assertThat(isDrained()).as("nothing is derived again").isTrue();
    }

    @Test
    void aMissedTimeAndAPrunedRunAreReportedAfterTheFact() {
        start("schedule: '0 * * * *', startingDeadlineSeconds: 60, failedJobsHistoryLimit: 0");
        cluster.stopLeader();
        cluster.pass(Duration.ofHours(2).minusSeconds(29));
        cluster.lead();
        cluster.kubelet.exit(started(1), 1);
        cluster.until("its Job is pruned", () -> cluster.all(Job.class).isEmpty());
        tickUntil(() -> events().size() >= 2);

        assertThat(events()).containsExactly("backup RunMissed", "backup RunFailed");
    }

    @Test
    void messagesGoOutWhenTheStateCannotBeStored() {
        cluster.apply(WorkloadKind.PROCESS, "worker", "image: app, args: [work], maxRestarts: 0");
        cluster.lead();
        cluster.kubelet.exit(started(1), 3);
        cluster.until("it gives up", () -> cluster.status("worker").phase() == Phase.Failed);
        cluster.limit("count/workloadrecords.highlander.plexobject.io", 0);
        tickUntil(() -> !events().isEmpty());

        assertThat(events()).containsExactly("worker GaveUp");
        assertThat(cluster.leader().tasks().sendNotifications(sender, Map.of()).unsaved()).isTrue();
    }

    @Test
    @Tag("long")
    void injectedAndLabelledWorkloadsChooseTheirReceivers() {
        String metadata = "metadata: {name: %s, namespace: default, annotations: {highlander.plexobject.io/notify: json}}\n";
        inject(metadata.formatted("report")
                + """
                        apiVersion: batch/v1
                        kind: CronJob
                        spec:
                          schedule: 1 12 * * *
                          jobTemplate:
                            spec:
                              backoffLimit: 0
                              template:
                                spec: {restartPolicy: Never, containers: [{name: main, image: app, command: [sh], args: [work]}]}
                        """);
        cluster.client.resource(metadata.formatted("db") + """
                apiVersion: apps/v1
                kind: Deployment
                spec:
                  selector: {matchLabels: {app: db}}
                  template:
                    metadata: {labels: {app: db, highlander.plexobject.io/guard: "true"}}
                    spec: {containers: [{name: db, image: missing, command: [db]}]}
                """).create();
        cluster.lead();
        cluster.pass(Duration.ofSeconds(30));
        cluster.kubelet.exit(started(1), 3);
        tickUntil(() -> events().size() >= 2);

        assertThat(events()).containsExactlyInAnyOrder("report RunFailed", "db Unhealthy");
        assertThat(hook.to("slack")).isEmpty();
    }

    @Test
    void aServersProblemIsReportedOnceAcrossRestartsAndThenItsEnd() {
        cluster.lead();
        problems = Map.of(ServerProblem.LOW_DISK, "only 900 MiB are free");
        tickUntil(() -> !events().isEmpty() && isDrained());
        cluster.stopLeader();
        cluster.lead();
        assertThat(isDrained()).isTrue();
        problems = Map.of();
        tickUntil(() -> events().size() >= 2);

        assertThat(events()).containsExactly(" LowDisk", " Recovered");
        assertThat(hook.to("ping")).isEmpty();
    }

    @Test
    void anotherNamespacesJobOfTheSameNameDoesNotSilenceACheck() {
        cluster.configure(Workloads.of(WorkloadKind.CRON_JOB,
                "{name: backup, namespace: kube-public, image: app, schedule: '@yearly'}"));
        cluster.apply(WorkloadKind.CRON_JOB, "backup",
                "image: app, args: [work], backoffLimit: 0, schedule: '@yearly'");
        cluster.lead();
        tickUntil(() -> events().size() == 1);
        WorkloadKey key = new WorkloadKey(WorkloadKind.CRON_JOB, "default", "backup");
        cluster.leader().orders().run(key);
        cluster.kubelet.exit(started(1), 3);
        tickUntil(() -> events().size() == 2 && isDrained());
        cluster.leader().orders().run(key);
        cluster.kubelet.exit(started(2), 0);
        tickUntil(() -> events().size() == 3 && isDrained());

        assertThat(events()).containsExactly(" AmbiguousName", "backup RunFailed", "backup Recovered");
        assertThat(hook.to("json").getFirst().body()).contains("default, kube-public", "NAMESPACE/NAME");
        assertThat(hook.to("ping")).map(LoopbackReceiver.Request::uri).containsExactly("/ping/fail?key=secret");
    }

    @Test
    void theQueueMovesToTheControllersNamespaceAndOutlivesALeaderThatDoesNotKnowIt() {
        start("schedule: '@yearly'");
        hook.status = 500;
        problems = Map.of(ServerProblem.LOW_DISK, "it is full");
        tickUntil(() -> !hook.to("json").isEmpty());
        problems = Map.of();
        for (String namespace : List.of("kube-system", "default", "kube-system")) {
            cluster.stopLeader();
            cluster.standby(environment -> environment.withPodNamespace(namespace));
            cluster.lead();
            assertThat(isDrained()).isEqualTo(namespace.equals("default"));
        }
        hook.status = 200;
        tickUntil(() -> events().contains(" LowDisk"));

        assertThat(cluster.all(WorkloadRecord.class)).filteredOn("metadata.name", "notifications.default")
                .extracting("metadata.namespace").containsExactly("kube-system");
    }

    @Test
    void aLeaderWithAnOlderFileReportsAFinishedTimeAsPossiblyMissedAndDoesNotRepeatIt() {
        cluster.configure(Workloads.of(WorkloadKind.CRON_JOB,
                "{name: backup, image: app, args: [work], timeZone: UTC, schedule: '1 12 * * *'}"));
        cluster.lead();
        var _ = cluster.standby();
        cluster.until("it is scheduled", () -> !cluster.all(CronJob.class).isEmpty());
        cluster.pass(Duration.ofSeconds(40));
        cluster.kubelet.exit(started(1), 0);
        cluster.leader().configure(List.of());
        cluster.until("it is removed", () -> cluster.all(CronJob.class).isEmpty()
                && cluster.history("cronjob.backup").schedule().cursor().isEmpty());

        cluster.stopLeader();
        cluster.lead();
        tickUntil(() -> !events().isEmpty() || cluster.kubelet.started("work").size() > 1);

        assertThat(cluster.kubelet.started("work")).hasSize(1);
        assertThat(events()).containsExactly("backup RunMissed");
        assertThat(hook.to("json").getFirst().body()).contains("possibly missed")
                .containsPattern("highlander run default/backup --from \\S+T12:01:00Z --to \\S+T12:01:00Z");
    }

    @Test
    void theFailureOfARemovedJobsLastRunIsReported() {
        cluster.configure(Workloads.of(WorkloadKind.CRON_JOB,
                "{name: backup, image: app, args: [work], timeZone: UTC, backoffLimit: 0, schedule: '1 12 * * *'}"));
        cluster.lead();
        cluster.idle();
        assertThat(isDrained()).isTrue();
        cluster.pass(Duration.ofSeconds(30));
        Pod pod = started(1);
        cluster.configure();
        cluster.kubelet.exit(pod, 3);
        cluster.until("its CronJob is gone", () -> cluster.all(CronJob.class).isEmpty());
        tickUntil(() -> !events().isEmpty());
        assertThat(events()).containsExactly("backup RunFailed");
    }

    @Test
    void aRenamedEntryStartsNothingBeforeItsSuspensionIsStoredAndIsReportedOnce() {
        Workload renamed = Workloads.process("{name: b, image: app, args: [work]}");
        cluster.configure(Workloads.process("{name: a, image: app, args: [work]}"));
        cluster.standby().orders().suspend(new WorkloadKey(WorkloadKind.PROCESS, "default", "a"));
        cluster.stopLeader();
        cluster.configure(renamed);
        cluster.failing = request -> request.method().equals("PUT") && request.rawPath().contains("interventions");
        cluster.lead();
        cluster.idle();
        assertThat(cluster.kubelet.started("work")).isEmpty();
        assertThat(cluster.leader().queries().describeEdit(List.of(renamed.key()), List.of())).containsExactly(
                "process default/b is still suspended, as process default/a was; `highlander resume default/b` ends that");

        cluster.failing = _ -> false;
        tickUntil(() -> !events().isEmpty() && isDrained());
        cluster.stopLeader();
        cluster.lead();
        assertThat(isDrained()).isTrue();
        assertThat(events()).containsExactly("b StillSuspended");
        cluster.leader().orders().resume(renamed.key());
        started(1);
    }

    private void inject(String yaml) {
        Manifest manifest = Manifest.read("test", yaml);
        InjectOptions.Agent agent = new InjectOptions.Agent("highlander:1",
                new ResourceAmounts(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()), List.of(),
                false);
        new Injector(
                new InjectOptions(agent, Duration.ofSeconds(15), Optional.empty(), Set.of(), Optional.empty(),
                        Optional.empty(), List.of(), Optional.empty(), Optional.empty(), false, true, false),
                cluster.standby().context().environment.registries(), _ -> {}).inject(manifest);
        cluster.client.resourceList(manifest.text()).inNamespace("default").create();
    }

    private void start(String spec) {
        cluster.apply(WorkloadKind.CRON_JOB, "backup",
                "image: app, args: [work], timeZone: UTC, backoffLimit: 0, " + spec);
        cluster.lead();
        cluster.until("it is scheduled", () -> !cluster.history("cronjob.backup").schedule().cursor().isEmpty());
        assertThat(isDrained()).isTrue();
    }

    private Pod started(int number) {
        cluster.until("attempt " + number, () -> cluster.kubelet.started("work").size() >= number);
        return cluster.kubelet.started("work").get(number - 1);
    }

    private void tickUntil(BooleanSupplier condition) {
        cluster.until("the receiver has it", () -> {
            cluster.pass(Duration.ofSeconds(20));
            var _ = cluster.leader().tasks().sendNotifications(sender, problems);
            return condition.getAsBoolean();
        });
    }

    private boolean isDrained() {
        return cluster.leader().tasks().sendNotifications(sender, problems).outboxes().values().stream()
                .allMatch(outbox -> outbox.entries().isEmpty());
    }

    private List<String> events() {
        return hook.to("json").stream().filter(request -> request.status() == 200)
                .flatMap(request -> request.json().path("events").valueStream())
                .map(event -> event.path("name").asText() + " " + event.path("type").asText()).toList();
    }
}
