package dev.highlander.workloads.injected.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InjectedWorkloadTest {
    private static final Pod POD = GuardedPods.of("a", "node", """
            volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
              initContainers: [{name: migrate, image: app, command: [migrate]}],
              containers: [{name: main, image: app, command: [serve]},
                {name: sync, image: app, volumeMounts: [{name: data, mountPath: /data}]}]""");
    private static final Pod IN_INIT = GuardedPods.in(POD, "Pending", Map.of("migrate", GuardedPods.RUNNING));
    private static final LeaseRecord HELD = LeaseRecord.fresh().with(Field.HOLDER, "a").with(Field.POD_UID, "a");

    @Test
    void aPodAtTheGateOfAnInitContainerWaitsForTheLease() {
        assertThat(state(IN_INIT, LeaseRecord.fresh())).isEqualTo("Pending WaitingForLease");
    }

    @Test
    void aHolderIsRunningOnlyWhileItsMainContainerIs() {
        assertThat(state(IN_INIT, HELD)).isEqualTo("Pending Starting");
        assertThat(state(GuardedPods.in(POD, "Running", Map.of("main", GuardedPods.BACKING_OFF)), HELD))
                .isEqualTo("BackingOff CrashLoopBackOff");
        assertThat(state(GuardedPods.running(POD), HELD)).isEqualTo("Running Running active");
    }

    @Test
    void aLostPodWithAnUnguardedWriterIsTheCause() {
        assertThat(state(GuardedPods.running(POD), HELD.expired(Instant.EPOCH))).isEqualTo("Pending UnguardedWriter");
    }

    @Test
    void aSetWithClaimsWhosePodsShareALeaseHasAWarning() {
        assertThat(warningsOfSet(List.of(POD))).noneMatch(warning -> warning.contains("scale it back"));
        Pod added = new PodBuilder(POD).editMetadata().withName("b").withUid("b").endMetadata().build();
        assertThat(warningsOfSet(List.of(POD, added))).anyMatch(warning -> warning.contains("scale it back"));
    }

    @Test
    void aPodWhoseGuardCannotStartIsStalled() {
        Pod shared = new PodBuilder(POD).editSpec().withShareProcessNamespace().endSpec().build();
        assertThat(List.of(
                GuardedPods.in(POD, "Pending", Map.of("highlander-gate", "{waiting: {reason: ImagePullBackOff}}")),
                GuardedPods.in(POD, "Running", Map.of("highlander-guard", GuardedPods.BACKING_OFF)),
                GuardedPods.in(shared, "Running", Map.of("main", GuardedPods.BACKING_OFF))))
                .extracting(pod -> state(pod, LeaseRecord.fresh())).containsOnly("Stalled GuardStuck");
    }

    @Test
    void anOrdinalThatStaysAtItsGateIsStalledAlsoAfterTheLabelIsRemoved() {
        Pod pod = GuardedPods.in(POD, "Pending", Map.of("migrate", GuardedPods.RUNNING, "highlander-guard",
                "{running: {startedAt: '1970-01-01T00:00:00Z'}}"));
        pod.getMetadata().setName("db-0");
        GuardTemplate.setVariable(pod.getSpec(), PodLayout.Variable.GUARD_LEASE, "guard.statefulset.db.");
        StatefulSet labelled = new StatefulSetBuilder().withNewMetadata().withName("db").withNamespace("default")
                .endMetadata().withNewSpec()
                .withNewTemplate().withNewMetadata().addToLabels(InjectedMarks.GUARD, "true").endMetadata()
                .endTemplate().endSpec().build();
        assertThat(stall(pod, Optional.of(labelled), 60)).isEmpty();
        assertThat(stall(pod, Optional.of(labelled), 180)).contains("does not take its free lease", "delete the pod");
        assertThat(stall(pod, Optional.empty(), 180)).contains("kubectl -n default delete pod db-0");
        assertThat(stall(GuardedPods.running(pod), Optional.empty(), 180)).isEmpty();
    }

    private static String stall(Pod pod, Optional<HasMetadata> owner, int seconds) {
        return new InjectedWorkload(InjectedMarks.keyOf(pod).orElseThrow(), owner, List.of(pod), Optional.empty())
                .report(_ -> Optional.of(LeaseView.of(LeaseRecord.fresh(), Duration.ofMinutes(1), false)),
                        Instant.ofEpochSecond(seconds))
                .status().condition(Condition.STALLED).orElseThrow().message();
    }

    private static List<String> warningsOfSet(List<Pod> pods) {
        StatefulSet set = new StatefulSetBuilder().withNewMetadata().withName("web").withNamespace("default")
                .endMetadata().withNewSpec().withTemplate(PodTemplates.of(POD).orElseThrow())
                .addNewVolumeClaimTemplate().endVolumeClaimTemplate().endSpec().build();
        return new InjectedWorkload(InjectedMarks.keyOf(set).orElseThrow(), Optional.of(set), pods, Optional.empty())
                .report(_ -> Optional.empty(), Instant.EPOCH).status().guard().warnings();
    }

    private static String state(Pod pod, LeaseRecord lease) {
        Deployment web = new DeploymentBuilder().withNewMetadata().withName("web").withNamespace("default")
                .endMetadata().withNewSpec().withTemplate(PodTemplates.of(POD).orElseThrow()).endSpec().build();
        WorkloadStatus status = new InjectedWorkload(InjectedMarks.keyOf(web).orElseThrow(), Optional.of(web),
                List.of(pod), Optional.empty())
                .report(_ -> Optional.of(LeaseView.of(lease, Duration.ofMinutes(1), false)), Instant.EPOCH)
                .status();
        return status.phase() + " " + status.condition(Condition.HEALTHY).orElseThrow().reason()
                + (status.active() ? " active" : "");
    }
}
