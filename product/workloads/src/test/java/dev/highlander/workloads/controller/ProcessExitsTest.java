package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.StartClaim;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadProcess;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.guard.holders.Tenure;
import dev.highlander.workloads.report.logs.WorkloadLogs;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Which exits of a process are completions, and what outlives its pod. */
@Timeout(180)
@ParameterizedClass(name = "from the file: {0}")
@ValueSource(booleans = {true, false})
@Tag("integration")
class ProcessExitsTest {
    private static final String SIDECAR = "template: {spec: {containers: [{name: main}, {name: injected, image: proxy}]}}";
    private static final String INIT = "template: {spec: {initContainers: [{name: prepare, image: app}], containers: [{name: main}]}}";

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();
    @Parameter
    boolean inFile;

    ProcessExitsTest() throws InterruptedException {}

    @Test
    void theStatusNamesANodeThatDoesNotRespond() {
        Pod pod = start("");
        cluster.client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                """
                        {"status": {"conditions": [{"type": "ContainersReady", "status": "True"}, {"type": "Ready", "status": "False"}]}}""");

        cluster.until("it says so", () -> cluster.status("p").lastError().contains("does not respond"));
    }

    @Test
    void aCompletionOutlivesThePodAndTheLeaderButNotTheSpec() {
        Pod pod = start("");
        assertThat(pod.getMetadata().getOwnerReferences()).as("kubectl drain wants a controller")
                .extracting(OwnerReference::getController).containsExactly(true);
        cluster.kubelet.exit(pod, 0);
        cluster.until("it has completed",
                () -> cluster.status("p").phase() == Phase.Completed
                        && !cluster.leader().clusterMoves().runRecords().isEmpty());
        cluster.stopLeader();
        cluster.client.resource(pod).delete();
        cluster.until("the pod is gone", () -> cluster.all(Pod.class).isEmpty());
        cluster.lead();
        cluster.idle();
        assertThat(cluster.kubelet.started("p")).hasSize(1);
        assertThat(cluster.status("p").phase()).isEqualTo(Phase.Completed);

        write("env: {A: b}");
        cluster.until("the changed spec runs", () -> cluster.kubelet.started("p").size() == 2);
    }

    @Test
    void anEvictionIsNeitherCompletionNorFailure() {
        cluster.kubelet.evict(start("maxRestarts: 0"));
        cluster.until("it runs again", () -> cluster.kubelet.started("p").size() == 2 && cluster.status("p").healthy());
    }

    @Test
    void aProcessThatMustNotRestartStaysEndedWhenItsStartIsLost() {
        Pod pod = start("maxRestarts: 0");
        assertThat(pod).matches(StartClaim::mustNotRepeat);

        cluster.kubelet.loseStart(pod);

        cluster.until("it gives up", () -> cluster.status("p").phase() == Phase.Failed);
        cluster.pass(Duration.ofMinutes(1));
        cluster.idle();
        assertThat(cluster.kubelet.started("p")).hasSize(1);
    }

    @Test
    void aSidecarHidesNoCrashAndTheExitOutlivesThePod() throws IOException {
        cluster.kubelet.exit(start(SIDECAR), 7);
        cluster.until("it runs again", () -> cluster.kubelet.started("p").size() == 2);

        assertThat(previousLog()).contains("pod p-pod exited with code 7");
    }

    @Test
    void anInitContainersFailureIsReportedAlthoughItsRetryHasSucceededAlready() throws IOException {
        cluster.kubelet.reportInitRetry(start("restartPolicy: OnFailure, " + INIT), 3);
        String failure = "init container prepare exited with code 3";
        cluster.until("it is saved and announced",
                () -> cluster.history("process.").lastExit().message().equals(failure)
                        && cluster.all(Event.class).stream().anyMatch(event -> event.getMessage().endsWith(failure)));

        assertThat(previousLog()).contains("pod p-pod exited with code 3");
        assertThat(cluster.status("p").healthy()).isTrue();
        assertThat(cluster.status("p").lastError()).isEmpty();
    }

    @Test
    void aSidecarIsStoppedWhenTheMainContainerCompletes() {
        cluster.kubelet.exit(start(SIDECAR), 0);
        cluster.until("the pod is gone",
                () -> cluster.all(Pod.class).isEmpty() && cluster.status("p").phase() == Phase.Completed);
        cluster.pass(Duration.ofHours(1));
        cluster.idle();
        assertThat(cluster.kubelet.started("p")).hasSize(1);
    }

    @Test
    void aWorkloadThatIsRemovedAndAddedAgainRunsAgain() {
        cluster.kubelet.exit(start(""), 0);
        cluster.until("it has completed", () -> !cluster.leader().clusterMoves().runRecords().isEmpty());
        cluster.configure();
        cluster.all(WorkloadProcess.class).forEach(resource -> cluster.client.resource(resource).delete());
        cluster.until("its record is gone", () -> cluster.leader().queries().workloads().isEmpty()
                && cluster.all(WorkloadRecord.class).stream()
                        .noneMatch(record -> record.getMetadata().getName().startsWith("process.")));
        write("");
        cluster.until("it runs again", () -> cluster.kubelet.started("p").size() == 2);
    }

    @Test
    void theTimelineOutlivesThePodAndEveryControllerButNotTheWorkload() {
        Pod pod = start("");
        cluster.kubelet.exit(pod, 0);
        cluster.until("it is stored", () -> {
            cluster.pass(Duration.ofMillis(100));
            return !cluster.timelines().isEmpty();
        });
        WorkloadKey key = new WorkloadKey(WorkloadKind.PROCESS, "default", "p");
        HolderHistory.Known before = cluster.leader().queries().inspect(key).holders();
        assertThat(before.tenures()).extracting(Tenure::pod).containsExactly("p-pod");

        cluster.stopLeader();
        cluster.client.resource(pod).delete();
        cluster.until("the pod is gone", () -> cluster.all(Pod.class).isEmpty());
        cluster.pass(Duration.ofHours(1));
        cluster.lead();
        cluster.until("it is restored", () -> cluster.leader().queries().inspect(key).holders()
                .equals(new HolderHistory.Known(before.since(), before.tenures(), Set.of(""))));

        cluster.configure();
        cluster.all(WorkloadProcess.class).forEach(resource -> cluster.client.resource(resource).delete());
        cluster.until("it is deleted", () -> cluster.timelines().isEmpty());
    }

    @Test
    void theCountOfFailuresOutlivesPodsAndLeadersButNotARestart() {
        cluster.kubelet.exit(start("maxRestarts: 1"), 7);
        cluster.until("it runs again", () -> cluster.kubelet.started("p").size() == 2);
        cluster.stopLeader();
        cluster.client.resource(cluster.kubelet.running("p").getFirst()).delete();
        cluster.until("the pod is gone", () -> cluster.all(Pod.class).isEmpty());
        cluster.lead();
        cluster.until("it runs again", () -> cluster.kubelet.started("p").size() == 3);
        cluster.kubelet.exit(cluster.kubelet.running("p").getFirst(), 7);
        cluster.until("it is given up", () -> cluster.status("p").phase() == Phase.Failed);
        assertThat(cluster.status("p").lastError()).contains("code 7", "failed 2 times", "`maxRestarts: -1`");

        cluster.leader().orders().restart(new WorkloadKey(WorkloadKind.PROCESS, "default", "p"));
        cluster.until("it starts afresh",
                () -> cluster.status("p").healthy() && cluster.status("p").failuresInRow() == 0);
    }

    private String previousLog() throws IOException {
        try (InputStream log = cluster.leader().logs().open(new WorkloadKey(WorkloadKind.PROCESS, "default", "p"),
                new WorkloadLogs.Part(Optional.empty(), Optional.empty(), true, Optional.empty(), Optional.empty(),
                        Optional.empty(), false, Optional.empty(), false))
                .text()) {
            return new String(log.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Pod start(String more) {
        write(more);
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("p").healthy());
        return cluster.kubelet.running("p").getFirst();
    }

    private void write(String more) {
        String spec = "image: app, args: [p], " + more;
        if (inFile) {
            cluster.configure(Workloads.process("{name: p, " + spec + "}"));
        } else {
            cluster.apply(WorkloadKind.PROCESS, "p", spec);
        }
    }
}
