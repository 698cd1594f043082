package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.host.HostProgram;
import dev.highlander.host.HostSignal;
import dev.highlander.host.PodNotice;
import dev.highlander.host.ProgramLock;
import dev.highlander.host.RestartDelay;
import dev.highlander.reconcile.Events;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.resources.internal.StopSignals;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.cron.Backfill;
import dev.highlander.workloads.cron.CronStrategy;
import dev.highlander.workloads.cron.rules.CronRules;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.render.Renderer;
import dev.highlander.workloads.pipeline.render.Safeguards;
import dev.highlander.workloads.pipeline.render.WorkloadGuard;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The controller's side of host programs. */
class HostWorkloadsTest {
    private static final RenderIdentity IDENTITY = new RenderIdentity("c-1", "east", "team");
    private static final Instant NOW = Instant.parse("2027-03-01T12:00:01Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROCESS  | restartPolicy: Always                          | PROCESS
            PROCESS  | guard: {}                                      | CONTAINER
            PROCESS  | failover: true, guard: {}                      | PROCESS
            CRON_JOB | schedule: '@daily'                             | EXCLUSIVE_RUN
            CRON_JOB | schedule: '@daily', concurrencyPolicy: Replace | EXCLUSIVE_RUN
            CRON_JOB | schedule: '@daily', concurrencyPolicy: Allow   | CONCURRENT_RUN
            """)
    void thePodCarriesTheSettingsToACapableNode(WorkloadKind kind, String fields, HostProgram.Mode mode) {
        PodSpec pod = PodTemplates
                .of(render(kind, fields + ", user: shop, envFile: /e, env: {HIGHLANDER_HOST_USER: root}")).orElseThrow()
                .getSpec();
        assertThat(HostProgram.of(pod, pod.getContainers().getFirst())).contains(new HostProgram(mode, "shop", "/e"));
        assertThat(pod.getHostNetwork()).isTrue();
        assertThat(pod.getDnsPolicy()).isEqualTo("Default");
    }

    @ParameterizedTest
    @CsvSource({"user: shop, true", "image: host, false"})
    void onlyAHostProgramsLimitsReserveNothing(String field, boolean zero) {
        String fields = field + ", resources: {cpuLimit: '2', memoryLimit: 1Gi, memoryRequest: 1Mi}";
        Pod pod = (Pod) render(WorkloadKind.PROCESS, fields);
        new Safeguards("", "", true).applyTo(pod, workload(WorkloadKind.PROCESS, fields).spec().orElseThrow());

        Map<String, Quantity> requests = pod.getSpec().getContainers().getFirst().getResources().getRequests();
        assertThat(requests).containsEntry("memory", new Quantity("1Mi"));
        assertThat(requests.get("cpu")).isEqualTo(zero ? new Quantity("0") : null);
    }

    @Test
    void aProgramWithFailoverNeedsALockAndNoFurtherContainer() {
        String fields = "failover: true, guard: {}";
        Workload workload = workload(WorkloadKind.PROCESS, fields);
        Pod pod = (Pod) render(WorkloadKind.PROCESS, fields);
        WorkloadGuard.applyTo(pod, workload, WorkloadGuard.settings(workload, "", "guard", IDENTITY).orElseThrow());

        assertThat(ProgramLock.of(pod.getSpec()).orElseThrow().leaseDuration()).hasSeconds(15);
        assertThat(pod.getSpec().getInitContainers()).isEmpty();
    }

    @Test
    void theNodeLearnsOfAProcessesFieldsByAnnotations() {
        Pod pod = (Pod) render(WorkloadKind.PROCESS,
                "stopAsGroup: true, stdin: true, restartDelay: 2s, restartPolicy: Always");
        assertThat(pod.getMetadata().getAnnotations()).containsEntry(HostProgram.STOP_AS_GROUP, "true")
                .containsEntry(HostProgram.STDIN, "true");
        assertThat(RestartDelay.of(pod)).contains(Duration.ofSeconds(2));
        assertThat(render(WorkloadKind.PROCESS, "stopAsGroup: false, stdin: false"))
                .isEqualTo(render(WorkloadKind.PROCESS, "args: []"));
    }

    @Test
    void withoutACapableNodeTheErrorNamesTheImage() {
        Pod pod = new PodBuilder((Pod) render(WorkloadKind.PROCESS, "args: []")).withNewStatus().addNewCondition()
                .withType("PodScheduled").withStatus("False")
                .withMessage("0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector.")
                .endCondition().endStatus().build();
        assertThat(new PodFacts(pod).lastError()).contains("`image` is missing");
    }

    @ParameterizedTest
    @CsvSource({"user: shop, 10, Succeeded", "user: shop, 9, Failed", "image: host, 10, Failed"})
    void aWorkerThatRecyclesItselfHasNotFailed(String field, int seconds, RunResult result) {
        Pod pod = new PodBuilder((Pod) render(WorkloadKind.PROCESS, "restartPolicy: Always, " + field)).withNewStatus()
                .addNewContainerStatus().withName("main").withNewState().withNewTerminated().withExitCode(0)
                .withStartedAt(NOW.toString()).withFinishedAt(NOW.plusSeconds(seconds).toString()).endTerminated()
                .endState().endContainerStatus().endStatus().build();
        assertThat(Attempts.current(pod)).map(Attempt::result).contains(result);
    }

    @Test
    void aWorkerThatItsNodeHasRecycledEarlyHasNotFailed() {
        Pod pod = new PodBuilder((Pod) render(WorkloadKind.PROCESS, "restartPolicy: Always")).withNewStatus()
                .addNewContainerStatus().withName("main").withNewState().withNewTerminated().withExitCode(0)
                .withReason(HostProgram.RECYCLED).withStartedAt(NOW.toString())
                .withFinishedAt(NOW.plusSeconds(1).toString()).endTerminated().endState().endContainerStatus()
                .endStatus().build();
        assertThat(Attempts.current(pod)).map(Attempt::result).contains(RunResult.Succeeded);
    }

    @Test
    void theNodeCanSendEveryStopSignalThatIsAccepted() {
        assertThat(Stream.of(HostSignal.values()).filter(HostSignal::canStop).map(signal -> "SIG" + signal))
                .containsExactlyElementsOf(StopSignals.OF_HOST_PROGRAMS);
    }

    @Test
    void shortProbesAndHooksReplaceThoseOfTheTemplate() {
        Pod pod = (Pod) render(WorkloadKind.PROCESS, """
                livenessProbe: {tcpSocket: {port: 1}}, lifecycle: {stopSignal: SIGQUIT, preStop: {sleep: {seconds: 1}}},
                template: {spec: {containers: [{name: main, livenessProbe: {exec: {command: [a]}},
                  lifecycle: {postStart: {exec: {command: [b]}}, preStop: {exec: {command: [c]}}}}]}}""");
        Container main = pod.getSpec().getContainers().getFirst();
        assertThat(main.getLivenessProbe().getExec()).isNull();
        assertThat(main.getLifecycle().getPreStop().getExec()).isNull();
        assertThat(main.getLifecycle().getPostStart()).isNotNull();
        assertThat(HostProgram.of(pod.getSpec(), main)).map(HostProgram::stopSignal).contains(HostSignal.QUIT);
    }

    @Test
    void everyVariableOfACopyCanReferToItsNumber() {
        Problems problems = new Problems();
        Value entry = YamlDocument
                .read("test", "{name: w, copies: 1, command: [a], env: {A: $(HIGHLANDER_COPY)}}", problems)
                .orElseThrow();
        Workload copy = WorkloadReader.allFromConfig(WorkloadKind.PROCESS, entry, "entry", "default", problems)
                .getFirst();
        Pod pod = (Pod) Renderer.desired(copy, IDENTITY).getFirst().object();
        assertThat(pod.getSpec().getContainers().getFirst().getEnv()).map(EnvVar::getName).startsWith("HIGHLANDER_COPY",
                "A");
    }

    @Test
    void aJobOnDemandIsNeverDueAndHasNoBackfill() {
        CronJob cron = (CronJob) render(WorkloadKind.CRON_JOB, "schedule: '@manual', timeZone: Europe/Berlin");
        cron.setStatus(new CronJobStatus());
        Instant longAgo = NOW.minus(Duration.ofDays(3000));
        RunHistory history = RunHistory.EMPTY
                .with(new RunHistory.Schedule(cron.getSpec().getSchedule(), "Europe/Berlin", longAgo.toString(), ""));
        CronState state = new CronState(cron, List.of(), List.of(), history, Set.of(), NOW, ZoneOffset.UTC);

        assertThat(state.nextTime()).isEmpty();
        assertThat(CronRules.decide(state)).isEmpty();
        assertThat(CronStrategy.details(cron)).containsEntry("schedule", "@manual");
        assertThatIllegalArgumentException().isThrownBy(() -> Backfill.of(state, longAgo, NOW, false))
                .withMessageContaining("on demand");
    }

    @ParameterizedTest
    @ValueSource(strings = {"had untolerated taint {node.kubernetes.io/unreachable: }", "were unschedulable"})
    void aProgramWithoutAServerInServiceSaysSoInPlainWords(String scheduler) {
        Pod pod = new PodBuilder((Pod) render(WorkloadKind.PROCESS, "server: two")).withNewStatus().addNewCondition()
                .withType("PodScheduled").withStatus("False").withMessage("1 node(s) " + scheduler).endCondition()
                .endStatus().build();
        assertThat(new PodFacts(pod).lastError()).contains("server two, which is drained, down")
                .doesNotContain("node(s)");
    }

    @Test
    void aProgramWithAnUnknownServerSaysSoInPlainWords() {
        Pod pod = new PodBuilder((Pod) render(WorkloadKind.PROCESS, "server: two")).withNewStatus().addNewCondition()
                .withType("PodScheduled").withStatus("False")
                .withMessage("0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector.")
                .endCondition().endStatus().build();
        assertThat(new PodFacts(pod).lastError()).contains("server two, which is unknown").doesNotContain("node",
                "Pod");
    }

    @Test
    void aPodThatHasANodeHasNoSchedulingError() {
        Pod pod = new PodBuilder((Pod) render(WorkloadKind.PROCESS, "args: []")).editSpec().withNodeName("one")
                .endSpec()
                .withNewStatus().addNewCondition().withType("PodScheduled").withStatus("False")
                .withMessage("untolerated taint").endCondition().endStatus().build();
        assertThat(new PodFacts(pod).lastError()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"SIGTERM, 4", "SIGQUIT, 1"})
    void aScriptWithAnotherStopSignalHasNoRunnerToRepeatIt(String signal, int words) {
        Workload workload = Workloads.of(WorkloadKind.PROCESS, "{name: w, script: {commands: [migrate, work]},"
                + " template: {spec: {containers: [{name: main, lifecycle: {stopSignal: " + signal + "}}]}}}");
        Pod pod = (Pod) Renderer.desired(workload, IDENTITY).getFirst().object();
        new Safeguards("", "", true).applyTo(pod, workload.spec().orElseThrow());
        assertThat(pod.getSpec().getContainers().getFirst().getCommand()).hasSize(words);
    }

    @ParameterizedTest
    @CsvSource({"user: shop, 24, Create", "user: shop, 25, Miss", "image: host, 25, Create"})
    void aTimeIsMissedWhile25RunsAreActive(String field, int active, String action) {
        CronJob cron = (CronJob) render(WorkloadKind.CRON_JOB,
                "schedule: '* * * * *', concurrencyPolicy: Allow, " + field);
        cron.setStatus(new CronJobStatus());
        List<Run> runs = new ArrayList<>();
        for (int i = 0; i < active; i++) {
            Job job = new JobBuilder().withNewMetadata().withName("w-" + i).withUid("w-" + i)
                    .withCreationTimestamp(NOW.toString()).endMetadata()
                    .withSpec(cron.getSpec().getJobTemplate().getSpec()).build();
            runs.add(new Run(job));
            cron.getStatus().getActive().add(Events.reference(job));
        }
        RunHistory history = RunHistory.EMPTY
                .with(new RunHistory.Schedule("* * * * *", "", NOW.minusSeconds(30).toString(), ""));
        assertThat(CronRules.decide(new CronState(cron, runs, List.of(), history, Set.of(), NOW, ZoneOffset.UTC)))
                .map(decided -> decided.getClass().getSimpleName()).contains(action);
    }

    @Test
    void anActiveRunNamesTheProcessesThatItWaitsFor() {
        Pod pod = new PodBuilder().withNewMetadata().withName("p").endMetadata().withNewStatus().addNewContainerStatus()
                .withName("main").withNewState().withNewRunning(NOW.toString()).endState().endContainerStatus()
                .endStatus().build();
        PodNotice.PROCESSES_REMAIN.set(pod.getStatus(), "PID 7");
        Job job = new JobBuilder().withNewMetadata().withName("w-1").endMetadata().withNewSpec().withNewTemplate()
                .withNewMetadata().endMetadata().endTemplate().endSpec().build();
        assertThat(new Run(JobAttempts.with(job, Attempts.current(pod).stream())).recorded().message())
                .isEqualTo("PID 7");
    }

    private static HasMetadata render(WorkloadKind kind, String fields) {
        return Renderer.desired(workload(kind, fields), IDENTITY).getFirst().object();
    }

    private static Workload workload(WorkloadKind kind, String fields) {
        return Workloads.of(kind, "{name: w, command: [work], " + fields + "}");
    }
}
