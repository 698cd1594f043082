package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadProcess;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadService;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Progress;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The status that deployment tools and operators read. */
@Timeout(180)
@Tag("integration")
class StatusTest {
    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    StatusTest() throws InterruptedException {}

    @Test
    void kstatusFollowsARolloutThatFailsAndItsFix() {
        String spec = "args: [s], replicas: 1, readinessTimeout: 1m, image: ";
        cluster.apply(WorkloadKind.SERVICE, "s", spec + "app");
        assertThat(kstatus(WorkloadService.class)).as("before any controller has seen it").isEqualTo("InProgress");
        cluster.lead();
        cluster.until("it is current", () -> kstatus(WorkloadService.class).equals("Current"));

        cluster.apply(WorkloadKind.SERVICE, "s", spec + "missing");
        Set<String> verdicts = new HashSet<>();
        cluster.until("its pod cannot start", () -> {
            verdicts.add(kstatus(WorkloadService.class));
            return cluster.status("s").lastError().contains("ErrImagePull");
        });
        cluster.pass(Duration.ofMinutes(1));
        cluster.until("it has failed", () -> kstatus(WorkloadService.class).equals("Failed"));

        cluster.apply(WorkloadKind.SERVICE, "s", spec + "'app:2'");
        cluster.until("it is current again", () -> {
            String verdict = kstatus(WorkloadService.class);
            if (!verdict.equals("Current")) {
                verdicts.add(verdict);
            }
            return verdict.equals("Current");
        });
        assertThat(verdicts).as("the verdicts during both rollouts").containsOnly("InProgress");
    }

    @Test
    void aServiceNeedsNoNewStatusFromKubernetesToStayHealthyUnderNewLeaders() {
        cluster.apply(WorkloadKind.SERVICE, "s", "args: [s], replicas: 1, image: app");
        cluster.lead();
        cluster.until("it is complete", () -> cluster.status("s").healthy()
                && cluster.all(Deployment.class).stream().anyMatch(each -> Progress.of(each).orElseThrow().complete()));
        DeploymentStatus stale = deployment().getStatus();

        for (int term = 0; term < 2; term++) {
            String epoch = new MarkedObject(deployment()).annotation(Marks.EPOCH);
            cluster.stopLeader();
            cluster.lead();
            cluster.until("it is adopted",
                    () -> !new MarkedObject(deployment()).annotation(Marks.EPOCH).equals(epoch));
            assertThat(deployment().getMetadata().getGeneration()).isGreaterThan(stale.getObservedGeneration());
            assertThat(progressWith(stale).complete()).isTrue();
        }

        cluster.apply(WorkloadKind.SERVICE, "s", "args: [changed], replicas: 1, image: app");
        cluster.until("it is updated", () -> deployment().getSpec().toString().contains("changed"));
        assertThat(progressWith(stale).seen()).isFalse();
    }

    @Test
    void theCauseNamesTheProbeThatHadTheContainerKilled() {
        Pod pod = startProcess(
                "maxRestarts: 0, template: {spec: {containers: [{name: main, livenessProbe: {httpGet: {port: 80}, failureThreshold: 1}}]}}");
        cluster.warn(pod, "Unhealthy", "Liveness probe failed: HTTP probe failed with statuscode: 500");
        cluster.kubelet.exit(pod, 143);

        cluster.until("it says so",
                () -> cluster.status("p").lastError().startsWith("main was killed: Liveness probe failed: HTTP probe"));
        assertThat(cluster.status("p").lastError()).doesNotContain("143");
    }

    @Test
    void aProcessThatExceedsItsOwnStorageLimitHasFailed() {
        cluster.evictForStorage(startProcess("maxRestarts: 0"));
        cluster.until("it has failed", () -> cluster.status("p").phase() == Phase.Failed);
        assertThat(cluster.status("p").lastError()).contains("exceeds the limit");
        assertThat(cluster.kubelet.started("p")).hasSize(1);
    }

    @Test
    void anEvictionForStorageIsNoCompletionEvenIfItsEventComesLate() {
        Pod first = startProcess("maxRestarts: 0");
        cluster.warn(first, "Evicted", "The node was low on resource: ephemeral-storage");
        cluster.kubelet.stopQuietly(first);
        cluster.until("it runs again",
                () -> cluster.kubelet.started("p").size() == 2 && cluster.status("p").phase() == Phase.Running);

        Pod pod = cluster.kubelet.running("p").getFirst();
        cluster.kubelet.stopQuietly(pod);
        cluster.until("it seems to have completed", () -> cluster.status("p").phase() == Phase.Completed);
        cluster.warn(pod, "Evicted", "Pod ephemeral local storage usage exceeds the total limit");
        cluster.until("it has failed", () -> cluster.status("p").phase() == Phase.Failed);
    }

    @Test
    void aRecordThatCannotBeWrittenIsReported() {
        Pod pod = startProcess("");
        var definition = cluster.client.apiextensions().v1().customResourceDefinitions()
                .withName(HasMetadata.getFullResourceName(WorkloadRecord.class));
        definition.delete();
        cluster.until("the CRD is gone", () -> definition.get() == null);
        cluster.kubelet.exit(pod, 0);

        cluster.until("the resource says so", () -> {
            cluster.pass(Duration.ofSeconds(1));
            return cluster.all(WorkloadProcess.class).getFirst().getStatus().condition(Condition.READY)
                    .filter(ready -> ready.reason().equals("ReconcileError")).isPresent();
        });
        assertThat(cluster.leader().queries().failure()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", command: [run], guard: {}"})
    void aNamespaceThatIsBeingDeletedIsNoFailure(String more) {
        cluster.client.resource(new NamespaceBuilder().withNewMetadata().withName("closing")
                .withFinalizers("example.com/hold").endMetadata().build()).create();
        cluster.client.namespaces().withName("closing").delete();
        cluster.configure(
                Workloads.of(WorkloadKind.PROCESS, "{name: p, namespace: closing, image: app, args: [p]" + more + "}"));
        cluster.lead();

        cluster.until("it says so", () -> cluster.reason("p").equals("NamespaceTerminating"));
        assertThat(cluster.status("p").phase()).isEqualTo(Phase.Stopping);
        assertThat(cluster.leader().queries().failure()).isEmpty();
    }

    private Deployment deployment() {
        return cluster.all(Deployment.class).getFirst();
    }

    private Progress progressWith(DeploymentStatus status) {
        return Progress.of(deployment().edit().withStatus(status).build()).orElseThrow();
    }

    private Pod startProcess(String more) {
        cluster.apply(WorkloadKind.PROCESS, "p", "image: app, args: [p], " + more);
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("p").healthy());
        return cluster.kubelet.running("p").getFirst();
    }

    /** The verdict of kstatus' generic rules, for which a resource that says nothing is current. */
    private String kstatus(Class<? extends WorkloadResource> type) {
        WorkloadResource resource = cluster.all(type).getFirst();
        WorkloadStatus status = resource.getStatus();
        if (status == null) {
            return "Current";
        }
        if (status.observedGeneration() != resource.getMetadata().getGeneration()
                || is(status, Condition.RECONCILING, Condition.Status.True)) {
            return "InProgress";
        }
        if (is(status, Condition.STALLED, Condition.Status.True)) {
            return "Failed";
        }
        return is(status, Condition.READY, Condition.Status.False) ? "InProgress" : "Current";
    }

    private static boolean is(WorkloadStatus status, String type, Condition.Status value) {
        return status.condition(type).filter(condition -> condition.status() == value).isPresent();
    }
}
