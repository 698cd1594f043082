package dev.highlander.workloads.guard.failover;

import static dev.highlander.workloads.controller.GuardedPods.exited;
import static dev.highlander.workloads.controller.GuardedPods.in;
import static dev.highlander.workloads.controller.GuardedPods.running;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.StandbyPlacement;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import dev.highlander.workloads.pipeline.status.GuardCoverage;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The decisions that depend on other containers than the main one. */
class WholePodRulesTest {
    private static final String MAIN = "{name: main, image: app, command: [serve]}";
    private static final String WITH_INIT = "restartPolicy: Never, containers: [" + MAIN + "], initContainers: ["
            + "{name: check, image: app, command: [check]}, {name: migrate, image: app, command: [migrate]},"
            + " {name: proxy, image: app, command: [proxy], restartPolicy: Always}]";
    private static final String WITH_CLAIM = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],"
            + " containers: [" + MAIN + ", {name: sync, image: app, %s volumeMounts: [{name: data, mountPath: /d}]}]";
    private static final String WRITER = WITH_CLAIM.formatted("");
    private static final String GUARDED = WITH_CLAIM.formatted("command: [sync],");

    @ParameterizedTest
    @CsvSource({"migrate, true", "proxy, true", "check, false"})
    void aPendingPodIsAtTheGateIfAGuardedContainerRuns(String container, boolean atGate) {
        Pod pod = GuardedPods.of("a", "node", WITH_INIT, "check");
        assertThat(Switchover.isAtGate(in(pod, "Pending", Map.of(container, GuardedPods.RUNNING)))).isEqualTo(atGate);
        assertThat(Switchover.isAtGate(in(pod, "Pending",
                Map.of(container, GuardedPods.RUNNING, GuardedPod.AGENT, GuardedPods.BACKING_OFF)))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"migrate, 213, true", "migrate, " + GuardedContainer.POD_OUTDATED + ", true", "migrate, 1, false",
        "check, 213, false"})
    void onlyAGuardedInitContainerThatLostTheLeaseIsNoFailure(String container, int code, boolean interrupted) {
        PodFacts pod = new PodFacts(
                in(GuardedPods.of("a", "node", WITH_INIT, "check"), "Failed", Map.of(container, exited(code))));
        assertThat(pod.interrupted()).isEqualTo(interrupted);
        assertThat(pod.lastError().contains("exited with code")).isEqualTo(!interrupted);
        assertThat(pod.completed()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, Succeeded", "1, Failed"})
    void theMainContainerDecidesAlthoughASidecarLosesTheLeaseAfterIt(int code, String phase) {
        PodFacts pod = new PodFacts(in(GuardedPods.of("a", "node", WITH_INIT), phase,
                Map.of("check", exited(0), "migrate", exited(0), "main", exited(code), "proxy", exited(213))));
        assertThat(pod.interrupted()).isFalse();
        assertThat(pod.completed()).isEqualTo(code == 0);
    }

    @ParameterizedTest
    @CsvSource({"'', 0, false", "'', 1, true", "'restartPolicy: Always,', 0, true"})
    void anUnguardedInitContainerIsAWriterOnlyUntilItHasCompleted(String policy, int code, boolean writes) {
        Pod pod = GuardedPods.of("a", "node", GUARDED + ", initContainers: [{name: restore, image: app, " + policy
                + " volumeMounts: [{name: data, mountPath: /d}]}]");
        assertThat(UnguardedWriters.areIn(pod)).as("before it has run").isTrue();
        assertThat(Volumes.mayBeAwaitedBy(pod)).isEqualTo(policy.isEmpty());
        Pod started = in(pod, "Running", Map.of("restore", exited(code)));
        assertThat(UnguardedWriters.areIn(started)).isEqualTo(writes);
        assertThat(GuardCoverage.ofInjected(List.of(started), Optional.empty(), "a").warnings())
                .hasSize(writes ? 1 : 0);
    }

    @Test
    void noVolumeIsDetachedForAPodWithAnUnguardedWriter() {
        assertThat(Volumes.mayBeAwaitedBy(GuardedPods.of("a", "node", WRITER))).isFalse();
        assertThat(Volumes.mayBeAwaitedBy(GuardedPods.of("a", "node", WRITER, "sync"))).isTrue();
        assertThat(Volumes.mayBeAwaitedBy(GuardedPods.of("a", "node", GUARDED))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, 9, true", "true, 11, false", "false, 0, false"})
    void aNewPodWaitsForATerminatingWriterUntilItsGracePeriodIsOver(boolean writer, int seconds, boolean waits) {
        Instant end = Instant.parse("2027-03-01T12:00:00Z");
        Pod old = running(GuardedPods.of("a", "node", writer ? WRITER : GUARDED));
        old.getMetadata().setDeletionTimestamp(end.toString());
        assertThat(UnguardedWriters.delay(GuardedPods.of("b", "node", GUARDED), List.of(old), Duration.ofSeconds(10),
                end.plusSeconds(seconds))).isEqualTo(waits);
    }

    @Test
    void aContainerThatAWebhookAddsIsUnguarded() {
        Pod pod = new PodBuilder(GuardedPods.of("a", "node", WITH_INIT, "check")).editSpec().addNewContainer()
                .withName("mesh").endContainer().endSpec().build();
        assertThat(GuardCoverage.ofInjected(List.of(pod), Optional.empty(), "a"))
                .isEqualTo(new GuardCoverage(List.of("main", "migrate", "proxy"), List.of("check"), List.of("mesh"),
                        List.of(), Optional.empty()));
    }

    @Test
    void oneStandbyOnAnotherNodeIsProtection() {
        Pod holder = running(GuardedPods.of("a", "node-1", GUARDED));
        Pod beside = running(GuardedPods.of("b", "node-1", GUARDED));
        Pod elsewhere = GuardedPods.of("c", "node-2", GUARDED);
        assertThat(StandbyPlacement.of(List.of(holder), "a")).isEmpty();
        assertThat(StandbyPlacement.of(List.of(holder, beside, elsewhere), "a")).as("that one has not started")
                .contains(new StandbyPlacement("node-1", true));
        assertThat(StandbyPlacement.of(List.of(holder, beside, running(elsewhere)), "a"))
                .contains(new StandbyPlacement("node-1", false));
    }

    @Test
    void anOrdinalThatMayNotTakeTheLeaseIsNoStandby() {
        Pod holder = running(GuardedPods.of("db-0", "node-1", GUARDED));
        Pod added = running(GuardedPods.of("db-10", "node-2", GUARDED));
        List<Pod> pods = List.of(holder, added);
        pods.forEach(pod -> GuardTemplate.setVariable(pod.getSpec(), Variable.GUARD_ORDINAL, "0"));

        assertThat(pods).filteredOn(Switchover::isAtGate).containsExactly(holder);
        assertThat(StandbyPlacement.of(pods, "db-0")).isEmpty();
    }
}
