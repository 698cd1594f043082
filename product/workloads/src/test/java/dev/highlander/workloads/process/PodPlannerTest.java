package dev.highlander.workloads.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.ContainerWait;
import dev.highlander.host.HostProgram;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.FailureCount;
import dev.highlander.workloads.controller.Workloads;
import dev.highlander.workloads.pipeline.plan.Action;
import dev.highlander.workloads.pipeline.plan.Action.StopReason;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.plan.Turn;
import dev.highlander.workloads.pipeline.render.Renderer;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodPlannerTest {
    private static final String ME = "controller-1";
    private static final long EPOCH = 5;
    private static final RenderIdentity IDENTITY = new RenderIdentity(ME, "primary", "team-a");
    private static final Scope LEADER = new Scope(new WorkloadKey(WorkloadKind.PROCESS, "default", "p"), "team-a", ME,
            OptionalLong.of(EPOCH));
    private static final Snapshot.PodTimers NO_TIME = new Snapshot.PodTimers(Counters.ZERO, Duration.ZERO,
            Duration.ZERO);

    @Test
    void aWantedProcessWithoutAPodGetsOne() {
        Plan plan = wanted(3).plan(LEADER, Optional.empty(),
                new Snapshot.PodTimers(new Counters(4, 2), Duration.ZERO, Duration.ZERO), "");
        assertThat(plan.actions()).singleElement().isInstanceOfSatisfying(Action.Create.class,
                create -> assertThat(Counters.of((Pod) create.desired().object())).isEqualTo(new Counters(4, 2)));
        assertThat(plan.phase()).contains(Phase.Pending);
    }

    @Test
    void aPodThatRunsAsWantedIsLeftAlone() {
        Plan plan = wanted(3).plan(pod("Running").build());
        assertRests(plan);
        assertReports(plan, Phase.Running, "Running");
        assertThat(plan.message()).isEmpty();
    }

    @Test
    void aNewOwnerAdoptsWithoutRestarting() {
        Pod old = annotated(pod("Running"), Marks.EPOCH, "4").build();
        assertThat(wanted(3).plan(old).actions()).containsExactly(new Action.Adopt(old, "f1"));
    }

    @Test
    void adoptingAFailedPodDoesNotMarkTheProcessAsFailed() {
        Pod failed = annotated(ended("Failed", 1, Duration.ofSeconds(1)), Marks.EPOCH, "4").build();
        Plan plan = wanted(3).plan(failed);
        assertThat(plan.actions()).containsExactly(new Action.Adopt(failed, "f1"));
        assertThat(plan.phase()).contains(Phase.BackingOff);
    }

    @Test
    void aProgramThatWasShutDownWithItsServerIsNotBackingOff() {
        Pod exited = ended("Running", 143, Duration.ofSeconds(1)).editSpec().withRestartPolicy("Always")
                .addToNodeSelector(HostProgram.NODE_LABEL, "true").endSpec().build();
        ContainerStatus main = exited.getStatus().getContainerStatuses().getFirst();
        assertThat(wanted(3).plan(exited).phase()).contains(Phase.BackingOff);

        main.getState().getTerminated().setReason(HostProgram.SHUT_DOWN);
        assertReports(wanted(3).plan(exited), Phase.Pending, "Restarting");

        main.setLastState(main.getState());
        main.setState(new ContainerStateBuilder().withNewWaiting("", ContainerWait.CREATING).build());
        assertReports(wanted(3).plan(exited), Phase.Pending, "Restarting");

        main.getState().getWaiting().setReason("CreateContainerConfigError");
        assertReports(wanted(3).plan(exited), Phase.BackingOff, "CreateContainerConfigError");
    }

    @Test
    void aPodOfANewerOwnerIsNotTouchedWhateverIsWanted() {
        Pod newer = annotated(annotated(pod("Running"), Marks.EPOCH, "6"), Marks.FINGERPRINT, "other").build();
        for (Plan plan : List.of(wanted(3).plan(newer), unwanted(newer))) {
            assertThat(plan.actions()).isEmpty();
            assertThat(plan.reason()).isEqualTo(Reason.Superseded);
        }
    }

    @Test
    void aChangedSpecStopsThePodAndCreatesNoneUntilItIsGone() {
        Pod old = annotated(annotated(pod("Running"), Marks.FINGERPRINT, "other"), Marks.RESTARTS, "3").build();
        assertThat(wanted(3).plan(old).actions())
                .containsExactly(new Action.Stop(old, StopReason.CHANGED, new Counters(3, 0)));
        Plan ending = wanted(3).plan(ending(new PodBuilder(old)).build());
        assertRests(ending);
        assertThat(ending.phase()).contains(Phase.Replacing);
    }

    @Test
    void aFailedPodIsReplacedAfterItsBackOff() {
        Pod failed = annotated(ended("Failed", 1, Duration.ofSeconds(1)), Marks.FAILURES, "2").build();
        assertWaits(wanted(5).plan(failed), Duration.ofSeconds(20));
        assertThat(wanted(5).plan(failed, Duration.ofSeconds(20)).actions())
                .containsExactly(new Action.Stop(failed, StopReason.FAILED, new Counters(1, 3)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image: i                   | 9 | 300
            command: [a]               | 9 | 60
            command: [a]               | 1 | 0
            image: i, restartDelay: 7s | 9 | 7
            image: i, restartDelay: 7s | 1 | 7
            """)
    void thePauseIsFixedOrGrowsToALimit(String fields, int failures, int seconds) {
        ProcessSpec spec = (ProcessSpec) Workloads.process("{name: p, " + fields + "}").spec().orElseThrow();
        assertThat(PodPlanner.restartDelay(spec, failures)).hasSeconds(seconds);
    }

    @Test
    void afterTooManyFailuresInARowItIsGivenUp() {
        Pod failed = annotated(ended("Failed", 1, Duration.ofSeconds(1)), Marks.FAILURES, "5").build();
        Plan plan = wanted(5).plan(failed, Duration.ofDays(1));
        assertRests(plan);
        assertReports(plan, Phase.Failed, "RestartLimitReached");
        assertThat(wanted(-1).plan(failed, Duration.ofDays(1)).actions()).as("-1 means always").singleElement()
                .isInstanceOf(Action.Stop.class);
        assertThat(wanted(0).plan(ended("Failed", 1, Duration.ZERO).build()).phase()).as("0 means never")
                .contains(Phase.Failed);
    }

    @Test
    void aLongRunResetsTheCountOfConsecutiveFailures() {
        Pod failed = annotated(ended("Failed", 1, Duration.ofMinutes(10)), Marks.FAILURES, "5").build();
        assertThat(wanted(5).plan(failed).actions())
                .containsExactly(new Action.Stop(failed, StopReason.FAILED, new Counters(1, 1)));
    }

    @Test
    void aPodThatSucceededStays() {
        Plan plan = wanted(5).plan(ended("Succeeded", 0, Duration.ofSeconds(9)).build());
        assertRests(plan);
        assertThat(plan.phase()).contains(Phase.Completed);
    }

    @Test
    void podsOfOthersAreReportedAndLeftAlone() {
        Pod foreign = pod("Running").editMetadata().removeFromLabels(Marks.MANAGED_BY).endMetadata().build();
        Pod tenants = pod("Running").editMetadata().addToLabels(Marks.TENANT, "team-b").endMetadata().build();
        assertThat(wanted(5).plan(foreign).actions()).isEmpty();
        assertReports(wanted(5).plan(foreign), Phase.Refused, "NameClash");
        assertThat(wanted(5).plan(tenants).message()).contains("belongs to tenant team-b");
        assertThat(unwanted(foreign).gone()).isTrue();
        assertThat(unwanted(tenants).gone()).isTrue();
    }

    @Test
    void anUndesiredPodIsStopped() {
        Pod pod = pod("Running").build();
        assertThat(unwanted(pod).actions()).containsExactly(new Action.Stop(pod, StopReason.UNWANTED, Counters.ZERO));
        Plan ending = unwanted(ending(pod("Running")).build());
        assertThat(ending.actions()).isEmpty();
        assertThat(ending.gone()).isFalse();
    }

    @Test
    void aPodOfTheGoControllerIsTakenOverAndItsFinalizerReleased() {
        PodBuilder legacy = pod("Running").editMetadata().removeFromLabels(Marks.TENANT).removeFromLabels(Marks.KIND)
                .addToFinalizers(Marks.LEGACY_POD_FINALIZER).removeFromAnnotations(Marks.FINGERPRINT)
                .removeFromAnnotations(Marks.EPOCH)
                .endMetadata();
        assertThat(wanted(5).plan(legacy.build()).actions()).as("it runs something else, so it is replaced")
                .singleElement().isInstanceOf(Action.Stop.class);
        Pod alike = legacy.editSpec().withRestartPolicy("Never").addNewContainer().withName("main")
                .withImage("busybox").withImagePullPolicy("IfNotPresent").endContainer().endSpec().build();
        assertThat(wanted(5).plan(alike).actions()).as("it runs what is wanted")
                .containsExactly(new Action.Adopt(alike, "f1"));
        Pod over = ending(ended("Failed", 1, Duration.ZERO)).editMetadata().addToFinalizers(Marks.LEGACY_POD_FINALIZER)
                .endMetadata()
                .build();
        assertThat(wanted(5).plan(over).actions()).containsExactly(new Action.RemoveLegacyFinalizer(over));
        assertThat(unwanted(legacy.build()).gone()).as("it does not say whose it is").isTrue();
    }

    @Test
    void aSuspendedProcessIsStoppedAndNotRecreated() {
        Pod pod = annotated(pod("Running"), Marks.RESTARTS, "3").build();
        Plan stopping = new Wanted("suspend: true").plan(pod);
        assertThat(stopping.actions()).containsExactly(new Action.Stop(pod, StopReason.SUSPENDED, new Counters(3, 0)));
        assertThat(stopping.phase()).contains(Phase.Stopping);
        assertThat(new Wanted("suspend: true").plan(LEADER, Optional.empty(), NO_TIME, ""))
                .isEqualTo(Plan.of(Phase.Suspended, Reason.Suspended, ""));
    }

    @Test
    void aStuckTerminatingPodIsAwaitedUnlessForcedDeletionIsAllowed() {
        Pod ending = ending(pod("Running")).editMetadata().withDeletionGracePeriodSeconds(5L).endMetadata().build();
        assertRests(wanted(5).plan(ending, Duration.ofDays(1)));
        Wanted replacing = new Wanted("nodeLossPolicy: replace");
        // Its grace period, and ten seconds for a slow node.
        assertWaits(replacing.plan(ending, Duration.ofSeconds(14)), Duration.ofSeconds(1));
        assertThat(replacing.plan(ending, Duration.ofSeconds(15)).actions())
                .containsExactly(new Action.ForceDelete(ending));
    }

    @Test
    void aMovedProcessWaitsUntilItsOldPodIsGone() {
        assertReports(wanted(5).plan(LEADER, Optional.empty(), NO_TIME, "old"), Phase.Replacing, "Moving");
    }

    @Test
    void aStandbyControllerNeverAdoptsAPod() {
        Scope standby = new Scope(LEADER.key(), "team-a", "another", OptionalLong.empty());
        Plan plan = wanted(5).plan(standby, Optional.of(pod("Running").build()), NO_TIME, "");
        assertThat(plan.actions()).isEmpty();
        assertThat(plan.phase()).contains(Phase.Running);
    }

    private static void assertRests(Plan plan) {
        assertThat(plan.actions()).isEmpty();
        assertThat(plan.requeueAfter()).isEmpty();
        assertThat(plan.gone()).isFalse();
    }

    private static void assertWaits(Plan plan, Duration delay) {
        assertThat(plan.actions()).isEmpty();
        assertThat(plan.requeueAfter()).contains(delay);
    }

    private static void assertReports(Plan plan, Phase phase, String reason) {
        assertThat(plan.phase()).contains(phase);
        assertThat(plan.reason().name()).isEqualTo(reason);
    }

    private static Wanted wanted(int maxRestarts) {
        return new Wanted("maxRestarts: " + maxRestarts);
    }

    private static Plan unwanted(Pod pod) {
        return Planner.remove(LEADER, List.of(pod), List.of());
    }

    /** The process {@code p} with one more field. Its pod has the fingerprint {@code f1}. */
    private record Wanted(String field) {
        Plan plan(Pod pod) {
            return plan(pod, Duration.ZERO);
        }

        Plan plan(Pod pod, Duration sinceItEnded) {
            return plan(LEADER, Optional.of(pod), new Snapshot.PodTimers(Counters.ZERO, sinceItEnded, sinceItEnded),
                    "");
        }

        Plan plan(Scope scope, Optional<Pod> pod, Snapshot.PodTimers timers, String predecessor) {
            Workload workload = Workloads.process("{name: p, image: busybox, " + field + "}");
            Rendered desired = new Rendered(Renderer.desired(workload, IDENTITY).getFirst().object(), "f1");
            PodPlanner planner = new PodPlanner(scope, (ProcessSpec) workload.spec().orElseThrow(), "", "f1",
                    Optional.empty(), () -> desired, () -> desired, pod.map(FailureCount::of).orElse(0), Turn.NONE);
            return planner.plan(pod, timers, () -> predecessor, false);
        }
    }

    private static PodBuilder pod(String phase) {
        return new PodBuilder().withNewMetadata().withName("p-pod").withNamespace("default").withUid("u-1")
                .addToLabels(Marks.APP, "p").addToLabels(Marks.MANAGED_BY, Marks.MANAGER)
                .addToLabels(Marks.TENANT, "team-a")
                .addToLabels(Marks.KIND, "process").addToLabels(Marks.CONTROLLER_ID, ME)
                .addToAnnotations(Marks.FINGERPRINT, "f1")
                .addToAnnotations(Marks.EPOCH, Long.toString(EPOCH)).endMetadata().withNewSpec().withNodeName("node-a")
                .endSpec()
                .withNewStatus().withPhase(phase)
                .withContainerStatuses(new ContainerStatusBuilder().withName("main").withRestartCount(0).withNewState()
                        .withNewRunning()
                        .endRunning().endState().build())
                .endStatus();
    }

    private static PodBuilder ended(String phase, int exitCode, Duration run) {
        return pod(phase).editStatus()
                .withContainerStatuses(new ContainerStatusBuilder().withName("main").withRestartCount(0)
                        .withNewState().withNewTerminated().withExitCode(exitCode).withStartedAt("2026-01-01T00:00:00Z")
                        .withFinishedAt(java.time.Instant.parse("2026-01-01T00:00:00Z").plus(run).toString())
                        .endTerminated().endState().build())
                .endStatus();
    }

    private static PodBuilder annotated(PodBuilder pod, String name, String value) {
        return pod.editMetadata().addToAnnotations(name, value).endMetadata();
    }

    private static PodBuilder ending(PodBuilder pod) {
        return pod.editMetadata().withDeletionTimestamp("2026-01-01T00:00:00Z").endMetadata();
    }
}
