package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.node.network.HostPorts;
import dev.highlander.controlplane.node.network.PodNetwork;
import dev.highlander.controlplane.node.probe.Hooks;
import dev.highlander.controlplane.node.probe.Prober;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.GateOptions;
import dev.highlander.controlplane.node.runtime.PodRecord;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.internal.MachineFaults;
import dev.highlander.controlplane.node.runtime.simulated.SimulatedRuntime;
import dev.highlander.host.HostProgram;
import dev.highlander.host.PodNotice;
import dev.highlander.host.ProgramLock;
import dev.highlander.host.StartClaim;
import dev.highlander.reconcile.Events;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What must precede a start on a node, and when it gives a pod back. The test calls the reconciler itself, with the version of the pod that a cache would have. */
class StartAndGiveBackTest {

    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private static TestCluster cluster;

    private final KubernetesClient client = cluster.client();
    private final ManualTime time = new ManualTime();
    @AutoClose
    private final Events events = new Events(client, "test", null, time.clock(), time);
    private final PodReports reports = new PodReports(client, events);
    private SimulatedRuntime containers = new SimulatedRuntime(time.clock());
    private final ContainerRuntime runtime = (ContainerRuntime) Proxy.newProxyInstance(getClass().getClassLoader(),
            new Class<?>[]{ContainerRuntime.class}, this::callRuntime);
    @AutoClose
    private final Prober prober = new Prober(runtime, "127.0.0.1");
    private final Map<PodUid, Pod> cache = new HashMap<>();
    private final String name = "pod-" + UUID.randomUUID();
    private final RecordedLocks locks = new RecordedLocks();
    private final List<Object> killedForLostLock = new ArrayList<>();
    private final Path directory;
    private PodReconciler node;
    private Callable<?> beforeStart = () -> true;
    private boolean held;
    private boolean holdsTermination;
    private boolean wasStopped;
    private int starts;

    StartAndGiveBackTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.node = newProcess();
    }

    /** Not in the field's initializer, because PIT runs a class many times in one JVM. */
    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.start();
        cluster.client()
                .resource(new ServiceAccountBuilder().withNewMetadata().withName("default").endMetadata().build())
                .create();
    }

    @Test
    void theClaimAndTheEpochAreStoredBeforeTheStart() throws Exception {
        beforeStart = () -> {
            assertThat(stored()).matches(StartClaim::isMade);
            return assertThat(epochFile()).hasContent("5");
        };

        reconcile(create(run()));

        assertThat(starts).isOne();
    }

    @Test
    void aPodThatIsWithdrawnBeforeItsClaimDoesNotStart() throws Exception {
        Pod cached = create(run());
        client.resource(cached).delete();

        reconcile(cached);

        assertThat(starts).isZero();
    }

    @Test
    void aRunThatAnEarlierProcessHasClaimedDoesNotStart() throws Exception {
        Pod claimed = StartClaims.claim(create(run()), new PodState(), reports).orElseThrow();

        reconcile(claimed);

        assertThat(starts).isZero();
        assertThat(stored().getStatus().getReason()).isEqualTo("MayHaveStarted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "run with failover", "process that starts once"})
    void aPowerCutThatErasesAStartDoesNotRepeatIt(String kind) throws Exception {
        PodBuilder pod = switch (kind) {
            case "run" -> plainRun("Never");
            case "run with failover" -> run().editSpec().withRestartPolicy("Never").endSpec();
            default -> process().editMetadata().addToAnnotations(StartClaim.START_ONCE, "true").endMetadata();
        };
        Pod unclaimed = create(pod);
        beforeStart = () -> assertThat(stored()).matches(StartClaim::isMade);
        reconcile(unclaimed);

        cutPower();
        reconcile(unclaimed); // a cache that is behind
        time.advance(Duration.ofMinutes(1));
        reconcile(stored());

        assertThat(starts).isOne();
        assertThat(stored()).matches(StartClaim::isRefused);
        assertThat(stored().getStatus().getPhase()).isEqualTo("Failed");
    }

    @Test
    void anErasedAttemptKeepsTheStartThatWasReported() throws Exception {
        reconcile(create(plainRun("Never")));
        String started = NodeFixture.main(stored()).getState().getRunning().getStartedAt();
        time.advance(Duration.ofMinutes(1));

        cutPower();
        reconcile(stored());

        assertThat(NodeFixture.main(stored()).getState().getTerminated().getStartedAt()).isEqualTo(started);
    }

    @Test
    void aProcessThatMayRestartIsNotClaimed() throws Exception {
        reconcile(create(process()));
        assertThat(StartClaim.isMade(stored())).isFalse();

        cutPower();
        reconcile(stored());

        assertThat(starts).isEqualTo(2);
    }

    @Test
    void aRetryInPlaceThatAPowerCutHasErasedCounts() throws Exception {
        reconcile(create(plainRun("OnFailure")));
        containers.kill(new Attempt(uid(stored()), "main", 0));
        time.advance(Duration.ofMinutes(1));
        reconcile(stored());
        assertThat(StartClaims.attemptsOf(stored())).containsEntry("main", 1);

        cutPower();
        reconcile(stored());

        assertThat(starts).isEqualTo(3);
        ContainerStatus main = NodeFixture.main(stored());
        assertThat(main.getRestartCount()).isEqualTo(2);
        assertThat(main.getLastState().getTerminated().getReason()).isEqualTo("ContainerStatusUnknown");
        assertThat(StartClaims.attemptsOf(stored())).containsEntry("main", 2);
    }

    @Test
    void aClaimedRunGoesOnAfterARestartOfTheNode() throws Exception {
        reconcile(create(plainRun("Never")));

        node = newProcess();
        reconcile(stored());

        assertThat(starts).isOne();
        assertThat(stored().getStatus().getPhase()).isEqualTo("Running");
        assertThat(stored()).matches(StartClaim::isMade);
    }

    @Test
    void aRunWhoseStartWasRefusedStillStartsAfterARestartOfTheNode() throws Exception {
        failStarts(MachineFaults.refusal(new IOException("cannot fork")));
        reconcile(create(plainRun("Never")));
        beforeStart = () -> true;

        cutPower();
        reconcile(stored());

        assertThat(starts).isOne();
    }

    @Test
    void aRunWhoseStartHasAnUnknownOutcomeIsRefusedAfterAPowerCut() throws Exception {
        failStarts(new IOException("cannot read what the supervisor has written"));
        reconcile(create(plainRun("Never")));
        failStarts(MachineFaults.refusal(new IOException("cannot fork")));
        time.advance(Duration.ofMinutes(1));
        reconcile(stored());
        beforeStart = () -> true;

        cutPower();
        reconcile(stored());

        assertThat(starts).isZero();
        assertThat(stored()).matches(StartClaim::isRefused);
    }

    @Test
    void aReportedExitStaysWhenAPowerCutErasesItsFiles() throws Exception {
        reconcile(create(plainRun("Never")));
        containers.kill(new Attempt(uid(stored()), "main", 0));
        reconcile(stored());
        Pod ended = stored();
        PodRecord record = containers.observe(uid(ended)).orElseThrow().record();

        cutPower();
        containers.open(record);
        reconcile(ended);

        assertThat(stored()).isEqualTo(ended);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void theNodeConfirmsThatADeletedRunNeverStartedOnlyIfItHasNoClaim(boolean started, boolean powerCut)
            throws Exception {
        held = !started;
        Pod pod = create(plainRun("Never").editMetadata().withFinalizers("example.com/keep").endMetadata());
        reconcile(pod);
        if (powerCut) {
            cutPower();
        } else if (started) {
            containers.kill(new Attempt(uid(pod), "main", 0));
        }
        client.resource(pod).delete();

        reconcile(stored());

        assertThat(stored().getStatus().getPhase()).isEqualTo("Failed");
        assertThat(PodNotice.NEVER_STARTED.messageOf(stored()).isEmpty()).isEqualTo(started);
    }

    @ParameterizedTest
    @ValueSource(strings = {"6", "unreadable", "unwritable"})
    void aPodDoesNotStartUnlessTheNodesFenceAdmitsAndRecordsItsEpoch(String fence) throws Exception {
        if (fence.equals("unwritable")) {
            Files.createDirectory(epochFile().resolveSibling(".new"));
        } else {
            Files.writeString(epochFile(), fence);
        }

        reconcile(create(run()));

        assertThat(starts).isZero();
    }

    @Test
    void theEpochOfANewOwnerIsRecordedForAPodThatRuns() throws Exception {
        reconcile(create(run()));

        reconcile(annotate(EpochFence.ANNOTATION, "7"));

        assertThat(epochFile()).hasContent("7");
    }

    @Test
    void aPodWaitsUntilItsPredecessorOfTheSameNameHasEnded() throws Exception {
        Pod first = create(run());
        reconcile(first);
        client.resource(first).withGracePeriod(0).delete();

        reconcile(create(run()));
        assertThat(starts).isOne();

        containers.kill(new Attempt(uid(first), "main", 0));
        reconcile(stored());
        assertThat(starts).isEqualTo(2);
    }

    @Test
    void aPodThatHasEndedDoesNotStartOnANodeThatHasNoTraceOfIt() throws Exception {
        Pod pod = create(NodeFixture.pod(name, "true").editSpec().withRestartPolicy("Never").endSpec());

        reconcile(client.resource(pod.edit().editStatus().withPhase("Succeeded").endStatus().build()).updateStatus());

        assertThat(starts).isZero();
        assertThat(containers.list()).isEmpty();
    }

    @Test
    void aPodThatIsGoneIsStoppedBeforeItIsForgotten() throws Exception {
        Pod pod = create(run());
        reconcile(pod);
        cache.clear();

        var _ = node.reconcile(uid(pod));

        await().atMost(Duration.ofMinutes(1)).until(() -> !containers.observe(uid(pod)).orElseThrow().lives());
    }

    @Test
    void theDeletionOfAPodThatHasEndedSparesItsSuccessor() {
        Pod first = create(run());
        client.resource(first).withGracePeriod(0).delete();
        Pod successor = create(run());

        var _ = reports.delete(first);

        assertThat(stored()).isEqualTo(successor);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHeldPodIsNeitherClaimedNorStartedUntilItIsLetGo(boolean failover) throws Exception {
        held = true;
        reconcile(create(failover ? run() : NodeFixture.pod(name, "true")));
        assertThat(starts).isZero();
        assertThat(StartClaim.isMade(stored())).isFalse();

        held = false;
        reconcile(stored());
        assertThat(starts).isOne();
    }

    @Test
    void aPodThatIsGivenBackAfterARefusedStartNeverStarts() throws Exception {
        failStarts(MachineFaults.refusal(new IOException("cannot fork")));
        reconcile(create(run()));
        beforeStart = () -> true;
        time.advance(Duration.ofMinutes(1));

        reconcile(annotate(StartClaim.GIVE_BACK, "true"));
        node = newProcess();
        reconcile(stored());

        assertThat(stored()).matches(StartClaim::isGivenBack);
        assertThat(starts).isZero();
    }

    @Test
    void theClaimStaysAfterAStartWhoseOutcomeIsUnknown() throws Exception {
        failStarts(new IOException("cannot read what the supervisor has written"));
        reconcile(create(run()));

        assertClaimStays();
    }

    @Test
    void theClaimOfAProgramThatHasRunStaysWhenItsRestartFails() throws Exception {
        reconcile(create(run()));
        containers.kill(new Attempt(uid(stored()), "main", 0));
        failStarts(MachineFaults.refusal(new IOException("cannot fork")));
        time.advance(Duration.ofMinutes(1));
        reconcile(stored());

        assertClaimStays();
    }

    @Test
    void theLockIsTakenBeforeTheClaimAndReleasedBeforeTheFinalStatus() throws Exception {
        reconcile(create(locked("Never")));
        containers.kill(new Attempt(uid(stored()), "main", 0));
        reconcile(stored());

        assertThat(locks.calls).containsExactly("take 0 unclaimed", "release FAILED in phase Pending");
        assertThat(starts).isOne();
        assertThat(stored().getStatus().getPhase()).isEqualTo("Failed");
    }

    @Test
    void aPodWhoseLockIsHeldElsewhereIsNeitherClaimedNorStarted() throws Exception {
        locks.result = new ProgramLocks.Result.Waiting("the copy on server two has its lock", Duration.ofSeconds(1));

        reconcile(create(locked("Never")));

        assertThat(starts).isZero();
        assertThat(stored()).matches(StartClaim::isMissing);
        assertThat(stored().getStatus().getContainerStatuses().getFirst().getState().getWaiting().getMessage())
                .contains("server two");
    }

    @Test
    void aRestartInPlaceWaitsForItsOwnWriteOfTheLock() throws Exception {
        reconcile(create(locked("Always")));
        containers.kill(new Attempt(uid(stored()), "main", 0));
        locks.result = new ProgramLocks.Result.Waiting("its lock cannot be taken", Duration.ofSeconds(1));
        time.advance(Duration.ofMinutes(1));

        reconcile(stored());

        assertThat(locks.calls).containsExactly("take 0 unclaimed", "take 1 claimed");
        assertThat(starts).isOne();
    }

    @Test
    void theLockOfAPodThatWasDeletedByForceIsKeptWhileItsProgramRuns() throws Exception {
        Pod pod = create(locked("Always"));
        reconcile(pod);
        holdsTermination = true;
        cache.remove(uid(pod));

        var _ = node.reconcile(uid(pod));
        assertThat(locks.calls).containsExactly("take 0 unclaimed");

        containers.kill(new Attempt(uid(pod), "main", 0));
        var _ = node.reconcile(uid(pod));
        assertThat(locks.calls).last().asString().startsWith("release");
    }

    @Test
    void aShutdownKeepsTheLockOfAProgramThatCouldNotBeStopped() throws Exception {
        reconcile(create(locked("Always")));

        node.reportOnly(uid(stored()));

        assertThat(locks.calls).containsExactly("take 0 unclaimed");
    }

    @Test
    void aShutdownReleasesTheLockOfAProgramThatHasEnded() throws Exception {
        reconcile(create(locked("Always")));
        containers.terminate(new Attempt(uid(stored()), "main", 0));

        node.reportOnly(uid(stored()));

        assertThat(locks.calls).last().asString().startsWith("release");
    }

    @Test
    void aPodThatIsGivenBackReleasesItsLock() throws Exception {
        failStarts(MachineFaults.refusal(new IOException("cannot fork")));
        reconcile(create(locked("Always")));

        reconcile(annotate(StartClaim.GIVE_BACK, "true"));

        assertThat(stored()).matches(StartClaim::isGivenBack);
        assertThat(locks.calls).last().asString().startsWith("release STOPPED");
    }

    @Test
    void theNextProcessReleasesTheLockOfAPodThatHasEnded() throws Exception {
        reconcile(create(locked("Never")));
        containers.kill(new Attempt(uid(stored()), "main", 0));
        reconcile(stored());
        locks.calls.clear();
        node = newProcess();

        reconcile(stored());

        assertThat(locks.calls).containsExactly("release FAILED in phase Failed");
    }

    /** A lock that says {@code COMPLETED} keeps every other server from running that time. */
    @ParameterizedTest
    @CsvSource({"0, false, COMPLETED", "0, true, STOPPED", "1, false, FAILED", "143, true, STOPPED",
        "213, true, LEASE_LOST"})
    void onlyAnExitWithZeroThatNobodyAskedForCompletesALock(int code, boolean stopped, ProgramLocks.Ending ending)
            throws Exception {
        Pod pod = create(locked("Never"));
        reconcile(pod);
        wasStopped = stopped;
        Instant now = time.clock().instant();
        ContainerState exit = new ContainerState.Exited(new Attempt(uid(pod), "main", 0), 0, "", now, now, code, "",
                "");

        new PodLocks(locks, runtime, time.clock()).release(uid(pod),
                Map.of("main", new ContainerHistory(exit, Optional.empty())));

        assertThat(locks.calls).last().asString().startsWith("release " + ending);
    }

    @Test
    void aProgramThatLosesItsLockIsKilled() throws Exception {
        Pod pod = create(locked("Always"));
        reconcile(pod);
        new PodLocks(locks, runtime, time.clock()).killOnLoss();

        locks.onLoss.accept(uid(pod));

        assertThat(killedForLostLock).containsExactly(new Attempt(uid(pod), "main", 0));
    }

    @Test
    void aPodWithTheGuardOfTheLastReleaseIsGivenBack() throws Exception {
        reconcile(create(run().editSpec().addToNodeSelector(HostProgram.NODE_LABEL, "true")
                .addToNodeSelector(HostProgram.FAILOVER_NODE_LABEL, "true").addNewInitContainer()
                .withName("highlander-guard")
                .withImage("highlander").endInitContainer().endSpec()));

        assertThat(starts).isZero();
        assertThat(stored()).matches(StartClaim::isGivenBack);
    }

    /** Notes each call, with what the store has of the pod at that moment. */
    private final class RecordedLocks implements ProgramLocks {
        final List<String> calls = new ArrayList<>();
        Result result = new Result.Taken(7, new GateOptions.ServerEpoch(Path.of("/"), 1, Duration.ofSeconds(15)));
        Consumer<PodUid> onLoss = _ -> {};
        private boolean taken;

        @Override
        public Result take(Pod pod, int attempt) {
            taken = true;
            calls.add("take " + attempt + (StartClaim.isMade(stored()) ? " claimed" : " unclaimed"));
            return result;
        }

        @Override
        public void release(PodUid pod, Ending ending) {
            if (taken) {
                calls.add("release " + ending + " in phase " + stored().getStatus().getPhase());
            }
        }

        @Override
        public Set<PodUid> pods() {
            return Set.of();
        }

        @Override
        public void onLoss(Consumer<PodUid> kill) {
            onLoss = kill;
        }
    }

    private PodBuilder locked(String restartPolicy) {
        Pod pod = run().editSpec().withRestartPolicy(restartPolicy)
                .addToNodeSelector(HostProgram.LEASE_NODE_LABEL, "true").endSpec().build();
        new HostProgram(HostProgram.Mode.EXCLUSIVE_RUN, "", "").applyTo(pod.getSpec(),
                pod.getSpec().getContainers().getFirst());
        new ProgramLock("guard.cronjob.job", Duration.ofSeconds(15), Duration.ZERO, "").applyTo(pod.getSpec());
        return new PodBuilder(pod);
    }

    private void assertClaimStays() throws Exception {
        assertThat(PodNotice.START_FAILING.messageOf(stored())).isNotEmpty();
        reconcile(annotate(StartClaim.GIVE_BACK, "true"));
        assertThat(stored()).matches(StartClaim::isMade);
    }

    /** Leaves the node no trace of what it has started. */
    private void cutPower() throws IOException {
        containers = new SimulatedRuntime(time.clock());
        node = newProcess();
    }

    private void failStarts(Exception failure) {
        beforeStart = () -> {
            throw failure;
        };
    }

    private @Nullable Object callRuntime(Object proxy, Method method, Object[] arguments) throws Exception {
        if (method.getName().equals("start")) {
            beforeStart.call();
            starts++;
        }
        return switch (method.getName()) {
            case "runsHostPrograms" -> true;
            case "wasStopped" -> wasStopped;
            case "killForLostLock" -> killedForLostLock.add(arguments[0]);
            case "terminate" -> holdsTermination ? null : method.invoke(containers, arguments);
            default -> method.invoke(containers, arguments);
        };
    }

    /** A node's process, which knows only what its runtime and its files tell it. */
    private PodReconciler newProcess() throws IOException {
        InstantSource clock = time.clock();
        Hooks hooks = new Hooks(prober);
        StartHealth health = new StartHealth(directory, () -> "", clock, () -> {});
        PodLocks podLocks = new PodLocks(locks, runtime, clock);
        ClientReferences references = new ClientReferences(client, _ -> {});
        PodVolumes volumes = new PodVolumes(runtime, references, new ClientTokens(client, clock), reports, health,
                clock, "127.0.0.1", Map.of());
        return new PodReconciler(runtime, "127.0.0.1", new HostPorts(List.of("127.0.0.1"), time), clock, time,
                new EpochFence(directory.resolve("epochs")),
                new ContainerStarter(runtime, references, PodNetwork.NONE, volumes, podLocks, reports, health, hooks,
                        clock, "/",
                        _ -> {}),
                new RunningContainers(runtime, prober, new ContainerTerminator(runtime, hooks, _ -> {}), reports, time,
                        clock, _ -> {}),
                reports, volumes, podLocks, uid -> Optional.ofNullable(cache.get(uid)), _ -> Optional.empty(),
                _ -> held,
                Set.of(), Set.of());
    }

    private void reconcile(Pod cached) throws Exception {
        cache.put(uid(cached), cached);
        var _ = node.reconcile(uid(cached));
    }

    private PodBuilder run() {
        return plainRun("Always").editMetadata().addToAnnotations(StartClaim.FAILOVER, "*").endMetadata();
    }

    private PodBuilder plainRun(String restartPolicy) {
        return NodeFixture.pod(name, "true").editMetadata().addToAnnotations(EpochFence.ANNOTATION, "5")
                .addNewOwnerReference().withApiVersion("batch/v1").withKind("Job").withName("job").withUid("job")
                .endOwnerReference().endMetadata().editSpec().withRestartPolicy(restartPolicy).endSpec();
    }

    private PodBuilder process() {
        return NodeFixture.pod(name, "true").editSpec().withRestartPolicy("Never").endSpec();
    }

    private Pod create(PodBuilder pod) {
        return client.resource(pod.build()).create();
    }

    private Pod annotate(String key, String value) {
        return client.resource(stored().edit().editMetadata().addToAnnotations(key, value).endMetadata().build())
                .update();
    }

    private Pod stored() {
        return client.pods().withName(name).require();
    }

    private Path epochFile() {
        return directory.resolve("epochs/default_" + name);
    }

    private static PodUid uid(Pod pod) {
        return new PodUid(pod.getMetadata().getUid());
    }
}
