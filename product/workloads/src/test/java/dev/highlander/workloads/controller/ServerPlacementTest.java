package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.host.HostProgram;
import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import dev.highlander.host.StartProblem;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.SchedulingGate;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader and the Job controller with two servers. The test plays their nodes and the scheduler. */
@Tag("integration")
class ServerPlacementTest {
    private static final Map<String, String> LABELS = Map.of(HostProgram.NODE_LABEL, "true",
            HostProgram.LEASE_NODE_LABEL, "true",
            "highlander.plexobject.io/api-port", "6443");
    private static final Duration LEASE = Duration.ofMinutes(1);

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();
    private final Set<String> seenPods = new HashSet<>();

    ServerPlacementTest() throws InterruptedException {
        for (String server : List.of("one", "two")) {
            cluster.client
                    .resource(new NodeBuilder().withNewMetadata().withName(server).withLabels(LABELS).endMetadata()
                            .withNewStatus().withNewNodeInfo().withBootID("first").endNodeInfo()
                            .addNewCondition().withType("Ready").withStatus("True").endCondition().endStatus().build())
                    .create();
            cluster.client.nodes().withName(server)
                    .edit(node -> new NodeBuilder(node).editSpec().withTaints(List.of()).endSpec().build());
            heartbeat(server);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Forbid", "Allow"})
    void anUnclaimedRunLeavesASilentServerWithoutUsingAnAttempt(String policy) {
        startRun("concurrencyPolicy: " + policy);
        Pod first = nextPod();
        assertThat(avoided(first)).containsExactly("two");
        bind(first, "one");

        silenceServerOne();
        Pod second = nextPod();
        assertThat(avoided(second)).containsExactly("one");
        exit(claim(bind(second, "two")), 0);

        await().until(() -> run().result() == RunResult.Succeeded);
        assertThat(run().attemptCount()).isOne();
        assertThat(run().attempts()).extracting(Attempt::server).containsExactly("two");
        await().untilAsserted(() -> assertThat(cluster.all(Event.class)).extracting(Event::getMessage)
                .contains(
                        "server one does not answer, and has not started run " + run().name() + "; another takes it"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Forbid", "Allow"})
    void anUnclaimedRunOfARemovedJobDoesNotHoldUpANewJob(String policy) {
        startRun("concurrencyPolicy: " + policy);
        Pod unclaimed = bind(nextPod(), "one");

        cluster.configure(Workloads.of(WorkloadKind.CRON_JOB, "{name: next, command: [other], schedule: '@yearly'}"));

        await().until(() -> !cluster.status("next").nextScheduleTime().isEmpty()
                && cluster.all(CronJob.class).stream().anyMatch(job -> job.getMetadata().getName().equals("next")));
        assertThat(cluster.client.resource(unclaimed).get()).isNull();
    }

    @Test
    void aDeletedPodWithoutAClaimDoesNotWaitForItsServer() {
        startRun("concurrencyPolicy: Allow");
        Pod unclaimed = bind(nextPod(), "one");

        cluster.client.resource(unclaimed).withGracePeriod(300).delete();

        await().untilAsserted(() -> assertThat(cluster.client.resource(unclaimed).get()).isNull());
    }

    @Test
    void aClaimThatArrivesJustBeforeTheWithdrawalDefeatsIt() {
        startRun("concurrencyPolicy: Allow");
        Pod pod = bind(nextPod(), "one");
        CompletableFuture<Pod> claimed = new CompletableFuture<>();
        cluster.failing = request -> {
            if (request.method().equals("DELETE") && request.rawPath().contains("/pods/") && !claimed.isDone()) {
                claimed.complete(claim(cluster.client.resource(pod).require()));
            }
            return false;
        };

        silenceServerOne();
        await().until(claimed::isDone);
        cluster.pass(Duration.ZERO);

        assertThat(cluster.all(Pod.class)).containsExactly(claimed.join());
    }

    @Test
    void aClaimedRunStaysOnItsSilentServer() {
        startRun("concurrencyPolicy: Allow");
        Pod claimed = claim(bind(nextPod(), "one"));
        silenceServerOne();
        cluster.leader().tasks().recheck(_ -> true);
        cluster.pass(Duration.ZERO);
        assertThat(cluster.all(Pod.class)).containsExactly(claimed);
    }

    /** Its node starts it without a claim, so it may be running. */
    @Test
    void aProgramWithoutFailoverStaysOnItsSilentServer() {
        lead(WorkloadKind.PROCESS, "user: shop");
        Pod pod = bind(nextPod(), "one");
        cluster.pass(Duration.ZERO);
        silenceServerOne();
        cluster.leader().tasks().recheck(_ -> true);
        cluster.pass(Duration.ZERO);
        assertThat(cluster.all(Pod.class)).extracting(stored -> stored.getMetadata().getUid())
                .containsExactly(pod.getMetadata().getUid());
    }

    @ParameterizedTest
    @CsvSource({"127, one", "1, two"})
    void anyFailureSteersTheRetryButOnlyAFailedStartTheNextRun(int exitCode, String avoidedByNextRun) {
        startRun("backoffLimit: 1, retryDelay: 1s");
        exit(claim(bind(nextPod(), "one")), exitCode);
        await().until(() -> run().message().contains("the next starts"));
        assertThat(run().message()).contains("on server one, main exited with code " + exitCode);
        cluster.pass(Duration.ofSeconds(3));
        Pod retry = nextPod();
        assertThat(avoided(retry)).containsExactly("one");

        exit(claim(bind(retry, "two")), 0);
        await().until(() -> run().result() == RunResult.Succeeded);
        cluster.client.resource(Run.manual(cluster.all(CronJob.class).getFirst())).create();
        assertThat(avoided(nextPod())).containsExactly(avoidedByNextRun);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Forbid", "Allow"})
    void aRunLeavesAServerThatCannotStartItOnceAnotherCanWithoutUsingAnAttempt(String policy) {
        startRun("concurrencyPolicy: " + policy);
        Pod first = claim(bind(nextPod(), "one"));
        reportStartProblem("one", "full");
        reportStartProblem("two", "full");
        failStart(first);
        await()
                .until(() -> cluster.status("w").toString().contains("server one cannot start it: full"));
        assertThat(cluster.all(Pod.class)).noneMatch(StartClaim::isAskedBack);

        reportStartProblem("two", "");
        cluster.pass(Duration.ofSeconds(6));
        Pod asked = await().until(cluster.client.resource(first)::require, StartClaim::isAskedBack);
        assertThat(asked.isMarkedForDeletion()).isFalse();
        PodNotice.START_CLAIMED.set(asked.getStatus(), "");
        cluster.client.resource(asked).updateStatus();

        Pod second = nextPod();
        assertThat(avoided(second)).containsExactly("one");
        exit(claim(bind(second, "two")), 0);
        await().until(() -> run().result() == RunResult.Succeeded);
        assertThat(run().attemptCount()).isOne();
    }

    @Test
    void aWorkerLeavesAServerThatCannotStartItWithoutUsingARestart() {
        lead(WorkloadKind.PROCESS, "failover: true, server: one, maxRestarts: 0");
        Pod first = claim(bind(nextPod(), "one"));
        reportStartProblem("one", "full");
        failStart(first);

        confirmDeletion(first);
        assertThat(avoided(nextPod())).containsExactly("one");
    }

    @Test
    void aWorkerThatWasStillStartingLeavesASilentServer() {
        lead(WorkloadKind.PROCESS, "failover: true, server: one");
        var _ = claim(bind(nextPod(), "one"));

        silenceServerOne();

        assertThat(avoided(nextPod())).containsExactly("one");
    }

    @Test
    void theEventsOfAFailoverNameServersInsteadOfPods() throws IOException {
        lead(WorkloadKind.PROCESS, "failover: true, server: one");
        holdLease(claim(bind(nextPod(), "one")), 2_000_000_001L, "");

        cluster.pass(LEASE);
        heartbeat("two");
        holdLease(claim(bind(nextPod(), "two")), 2_000_000_002L, "expired");

        await().untilAsserted(() -> assertThat(cluster.all(Event.class)).extracting(Event::getMessage)
                .anyMatch(message -> message.startsWith("removed the program of server one: "))
                .anyMatch(message -> message.startsWith("the program on server two holds the lease with epoch ")));
    }

    @Test
    void aWorkerMovesAfterThreeQuickFailuresInARowAndVisitsEachServerOnce() {
        lead(WorkloadKind.PROCESS, "failover: true, server: one, restartPolicy: Always");
        Pod first = claim(bind(nextPod(), "one"));
        crash(first, 1, 1, 10, 1, 9, 1);
        confirmDeletion(first);

        Pod second = nextPod();
        assertThat(avoided(second)).containsExactly("one");
        crash(claim(bind(second, "two")), 1, 1, 1, 1, 1, 10, 1, 1, 1);
        confirmDeletion(second);
        assertThat(avoided(nextPod())).containsExactly("two");
    }

    @Test
    void anExitThatIsFirstSeenAfterARebootBelongsToTheEarlierBoot() {
        lead(WorkloadKind.PROCESS, "server: two, startAtBoot: true, maxRestarts: 0");
        Pod first = bind(nextPod(), "two");
        reboot("two");

        exit(first, 1);

        assertThat(nextPod().getMetadata().getAnnotations()).containsEntry(Marks.FAILURES, "0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aProcessThatHasEndedStartsAgainOnlyAfterItsServersReboot(int exitCode) {
        lead(WorkloadKind.PROCESS, "server: two, startAtBoot: true, maxRestarts: 0");
        Pod first = bind(nextPod(), "two");
        assertThat(first.getSpec().getNodeSelector()).containsEntry("kubernetes.io/hostname", "two");
        assertThat(StartClaim.mustNotRepeat(first)).as("a start that a power cut erases is due again").isFalse();
        exit(first, exitCode);
        await().until(() -> cluster.all(WorkloadRecord.class).stream()
                .anyMatch(record -> record.getMetadata().getAnnotations().toString().contains("two first")));

        reboot("one");
        assertThat(cluster.all(Pod.class)).extracting(pod -> pod.getMetadata().getUid())
                .containsExactlyElementsOf(seenPods);
        reboot("two");
        assertThat(nextPod().getMetadata().getAnnotations()).containsEntry(Marks.FAILURES, "0");
    }

    private void lead(WorkloadKind kind, String fields) {
        cluster.configure(Workloads.of(kind, "{name: w, command: [work], " + fields + "}"));
        cluster.lead();
    }

    private void startRun(String fields) {
        lead(WorkloadKind.CRON_JOB, "schedule: '@yearly', failover: true, server: one, " + fields);
        await().until(() -> !cluster.status("w").nextScheduleTime().isEmpty());
        cluster.client.resource(Run.manual(cluster.all(CronJob.class).getFirst())).create();
    }

    private RecordedRun run() {
        return cluster.leader().queries().runs(new WorkloadKey(WorkloadKind.CRON_JOB, "default", "w")).getFirst();
    }

    private void reboot(String server) {
        cluster.client.nodes().withName(server).editStatus(node -> {
            node.getStatus().getNodeInfo().setBootID("second");
            node.getStatus().getConditions().getFirst()
                    .setLastHeartbeatTime(cluster.clock.instant().plusSeconds(60).toString());
            return node;
        });
        cluster.leader().tasks().recheck(_ -> true);
        cluster.pass(Duration.ZERO);
    }

    private void reportStartProblem(String server, String cause) {
        cluster.client.nodes().withName(server).editStatus(node -> new NodeBuilder(node).editStatus()
                .removeMatchingFromConditions(condition -> condition.getType().equals(StartProblem.CONDITION))
                .addNewCondition().withType(StartProblem.CONDITION).withStatus("True").withMessage(cause)
                .endCondition().endStatus().build());
    }

    private void failStart(Pod pod) {
        PodNotice.START_FAILING.set(pod.getStatus(), "full");
        cluster.client.resource(pod).updateStatus();
    }

    /** Reports failures that last so many seconds each. The pod must stay until the last. */
    private void crash(Pod pod, int... seconds) {
        Instant now = cluster.clock.instant();
        for (int restarts = 0; restarts < seconds.length; restarts++) {
            Pod current = cluster.client.resource(pod).require();
            assertThat(current.isMarkedForDeletion()).as("deleted after %d failures", restarts).isFalse();
            ContainerStatus main = new ContainerStatusBuilder().withName("main").withRestartCount(restarts)
                    .withNewState().withNewWaiting("", "CrashLoopBackOff").endState()
                    .withNewLastState().withNewTerminated().withExitCode(2 + restarts).withFinishedAt(now.toString())
                    .withStartedAt(now.minusSeconds(seconds[restarts]).toString()).endTerminated().endLastState()
                    .build();
            cluster.client.resource(new PodBuilder(current).editStatus().withPhase("Running")
                    .withContainerStatuses(main).endStatus().build()).updateStatus();
            String cause = "exited with code " + (2 + restarts);
            await().until(() -> cluster.status("w").toString().contains(cause)
                    || cluster.client.resource(pod).require().isMarkedForDeletion());
            cluster.pass(Duration.ZERO);
        }
    }

    private void confirmDeletion(Pod pod) {
        await().until(() -> cluster.client.resource(pod).require().isMarkedForDeletion());
        cluster.client.resource(pod).withGracePeriod(0).delete();
    }

    private void silenceServerOne() {
        cluster.pass(Duration.ofSeconds(16));
        heartbeat("two");
    }

    private void heartbeat(String server) {
        cluster.client.resource(new LeaseBuilder().withNewMetadata().withNamespace("kube-node-lease").withName(server)
                .endMetadata().withNewSpec().withLeaseDurationSeconds(40)
                .withRenewTime(cluster.clock.instant().atZone(ZoneOffset.UTC)).endSpec().build()).serverSideApply();
    }

    private Pod nextPod() {
        return await().until(() -> cluster.all(Pod.class).stream()
                .filter(pod -> !SchedulingGate.isClosed(pod) && seenPods.add(pod.getMetadata().getUid())).findFirst(),
                Optional::isPresent).orElseThrow();
    }

    private static List<String> avoided(Pod pod) {
        return pod.getSpec().getAffinity().getNodeAffinity().getPreferredDuringSchedulingIgnoredDuringExecution()
                .stream()
                .flatMap(term -> term.getPreference().getMatchFields().stream())
                .flatMap(field -> field.getValues().stream()).toList();
    }

    private Pod bind(Pod pod, String server) {
        String name = pod.getMetadata().getName();
        cluster.client.raw("/api/v1/namespaces/default/pods/" + name + "/binding", "POST", Map.of("apiVersion", "v1",
                "kind", "Binding", "metadata", Map.of("name", name), "target", Map.of("kind", "Node", "name", server)));
        return cluster.client.resource(pod).require();
    }

    private Pod claim(Pod pod) {
        PodNotice.START_CLAIMED.set(pod.getStatus(), "by the test");
        return cluster.client.resource(pod).updateStatus();
    }

    /** Reports the pod as running, takes the lease as its agent would, and waits until the leader has seen that. */
    private void holdLease(Pod pod, long epoch, String cause) throws IOException {
        cluster.client.resource(new PodBuilder(pod).editStatus().withPhase("Running").addNewContainerStatus()
                .withName("main").withNewState().withNewRunning(cluster.clock.instant().toString()).endState()
                .endContainerStatus().endStatus().build()).updateStatus();
        RemoteLeaseObject lease = new RemoteLeaseObject(new ClientApi(cluster.client, Duration.ofMinutes(1)), "default",
                GuardedPod.lease(pod).orElseThrow());
        LeaseRecord free = await().until(lease::read, Optional::isPresent).orElseThrow();
        String now = cluster.clock.instant().toString().replace("Z", ".000000Z");
        assertThat(lease.write(free.with(Field.HOLDER, pod.getMetadata().getName())
                .with(Field.POD_UID, pod.getMetadata().getUid()).with(Field.NODE, pod.getSpec().getNodeName())
                .with(Field.CLAIM, "claim").with(Field.EPOCH, Long.toString(epoch)).with(Field.RELEASED, "")
                .with(Field.CAUSE, cause).with(Field.ACQUIRED, now).with(Field.RENEWED, now)
                .lasting(LEASE))).isPresent();
        await().until(() -> cluster.status("w").guard().epoch() == epoch);
    }

    private void exit(Pod pod, int code) {
        String now = cluster.clock.instant().toString();
        cluster.client.resource(new PodBuilder(pod).editStatus().withPhase(code == 0 ? "Succeeded" : "Failed")
                .addNewContainerStatus().withName("main").withNewState().withNewTerminated().withExitCode(code)
                .withContainerID("process://7-100-fir").withStartedAt(now).withFinishedAt(now).endTerminated()
                .endState().endContainerStatus().endStatus()
                .build())
                .updateStatus();
    }
}
