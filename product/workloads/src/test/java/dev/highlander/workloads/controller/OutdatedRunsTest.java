package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The writes by which a changed spec replaces a run, beside the real Job controller. The run has no retry. */
@Timeout(180)
@Tag("integration")
class OutdatedRunsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();
    private String guard = "";

    OutdatedRunsTest() throws InterruptedException {}

    @Test
    void aRunThatCannotPullItsImageWaitsForItsNodeThroughAChangeOfLeaders() {
        deleteUnpullablePodOfSilentNode();
        cluster.stopLeader();
        cluster.lead();
        cluster.pass(MINUTE);
        cluster.idle();
        assertThat(cluster.all(Job.class)).hasSize(1);

        cluster.kubelet.silent(false);
        cluster.until("it runs", () -> cluster.kubelet.running("c").size() == 1);
        cluster.kubelet.exit(cluster.kubelet.running("c").getFirst(), 0);
        cluster.until("it is recorded", () -> results().equals(List.of(RunResult.Succeeded)));
        assertThat(cluster.history("runs.").runs().getFirst().attempts()).hasSize(1);
    }

    @Test
    void aGuardedRunLosesNoAttemptIfItsJobCountsTheDeletedPodBeforeItIsWithdrawn() {
        guard = ", command: [run], guard: {}";
        startRun("missing");
        cluster.until("it says why", () -> cluster.status("c").lastError().contains("ErrImagePull"));
        cluster.kubelet.silent(true);
        cluster.failing = request -> request.method().equals("PATCH") && request.rawPath().contains("/jobs/");
        deploy("app");
        cluster.until("the Job has counted its pod",
                () -> Integer.valueOf(1).equals(cluster.all(Job.class).getFirst().getStatus().getFailed()));
        cluster.failing = _ -> false;
        cluster.until("it is withdrawn", () -> cluster.all(Job.class).getFirst().getSpec().getSuspend());

        cluster.kubelet.silent(false);

        cluster.until("it runs or has failed",
                () -> !cluster.kubelet.started("c").isEmpty() || results().contains(RunResult.Failed));
        assertThat(cluster.kubelet.started("c")).hasSize(1);
    }

    @Test
    void aPodThatIsRemovedWithoutItsNodesConfirmationEndsTheRun() {
        Pod pod = deleteUnpullablePodOfSilentNode();
        cluster.client.resource(pod)
                .edit(stored -> stored.edit().editMetadata().withFinalizers().endMetadata().build());
        cluster.client.resource(pod).withGracePeriod(0).delete();
        cluster.kubelet.silent(false);

        cluster.until("it is recorded", () -> results().equals(List.of(RunResult.Interrupted)));
        cluster.idle();
        assertThat(cluster.kubelet.started("c")).isEmpty();
    }

    @Test
    void aFailedMountThatOnlyAnEventReportsIsReplacedToo() {
        cluster.kubelet.silent(true);
        Pod pod = startRun("app");
        cluster.kubelet.bind(pod);
        deploy("corrected");
        cluster.idle();
        assertThat(onlyPod().isMarkedForDeletion()).isFalse();

        cluster.warn(pod, "FailedMount", "configmap \"typo\" not found");
        cluster.until("its pod is deleted", () -> onlyPod().isMarkedForDeletion());
        cluster.kubelet.silent(false);
        awaitImage("corrected");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PATCH", "DELETE"})
    void aPodThatGetsAServerJustBeforeTheLeadersWriteKeepsItsSpec(String method) {
        cluster.kubelet.silent(true);
        Pod pod = startRun("app");
        AtomicBoolean bound = new AtomicBoolean();
        cluster.failing = request -> {
            if (request.method().equals(method) && request.rawPath().endsWith("/pods/" + pod.getMetadata().getName())
                    && bound.compareAndSet(false, true)) {
                cluster.kubelet.bind(pod);
            }
            return false;
        };
        deploy("corrected");
        cluster.until("the leader tries to delete it", bound::get);
        cluster.idle();

        cluster.kubelet.silent(false);
        awaitImage("app");
    }

    @Test
    void aPodWithoutAServerIsReplaced() {
        cluster.kubelet.silent(true);
        Pod pod = startRun("app");
        deploy("corrected");
        cluster.until("another pod exists", () -> cluster.all(Pod.class).stream()
                .anyMatch(other -> !other.getMetadata().getUid().equals(pod.getMetadata().getUid())));
        cluster.kubelet.silent(false);
        awaitImage("corrected");
    }

    private Pod deleteUnpullablePodOfSilentNode() {
        startRun("missing");
        cluster.until("it says why", () -> cluster.status("c").lastError().contains("ErrImagePull"));
        cluster.kubelet.silent(true);
        deploy("app");
        cluster.until("it is withdrawn",
                () -> onlyPod().isMarkedForDeletion() && cluster.all(Job.class).getFirst().getSpec().getSuspend());
        return onlyPod();
    }

    private Pod startRun(String image) {
        write(image);
        cluster.lead();
        cluster.until("it is scheduled", () -> !cluster.leader().clusterMoves().runRecords().isEmpty());
        cluster.pass(MINUTE);
        cluster.until("it has a pod", () -> !cluster.all(Pod.class).isEmpty());
        return onlyPod();
    }

    private void deploy(String image) {
        write(image);
        cluster.pass(MINUTE);
    }

    private void write(String image) {
        cluster.apply(WorkloadKind.CRON_JOB, "c",
                "args: [c], timeZone: UTC, schedule: '1 12 * * *', backoffLimit: 0, image: " + image + guard);
    }

    private void awaitImage(String image) {
        cluster.until("it runs", () -> !cluster.kubelet.started("c").isEmpty());
        assertThat(cluster.kubelet.started("c")).map(pod -> pod.getSpec().getContainers().getFirst().getImage())
                .containsExactly(image);
    }

    private Pod onlyPod() {
        return cluster.all(Pod.class).getFirst();
    }

    private List<RunResult> results() {
        return cluster.history("runs.").runs().stream().map(RecordedRun::result).toList();
    }
}
