package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.GuardConfig;
import dev.highlander.resources.config.RegistryConfig;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.ImageConfig;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Guarded workloads with several containers or pods. The test plays kubelets and agents. */
@Tag("integration")
class GuardedContainersTest {
    private static final Duration LEASE = Duration.ofHours(1);
    private static final String RUN = "image: app, command: [serve], args: [web], ";
    private static final String WITH_INIT = RUN
            + "guard: {leaseDuration: 1h}, template: {spec: {containers: [{name: main}],"
            + " initContainers: [{name: migrate, image: app, command: [migrate]}]}}";
    private static final String WITH_STANDBY = RUN + "guard: {leaseDuration: 1h, standbys: 1}";

    private final WorkloadCluster cluster = new WorkloadCluster();

    GuardedContainersTest() throws InterruptedException {}

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE"})
    void aPodWithAnActiveSidecarGetsNoStandbyAndOneWarning(WorkloadKind kind) {
        String spec = RUN + "sidecars: [{name: sync, image: app, command: [sync]}], guard: {standbys: 1%s}";
        lead(kind, spec.formatted(""));
        awaitPods(1);
        await().untilAsserted(() -> assertThat(events("GuardLimited")).singleElement().asString()
                .contains("no standby", "sync", "guard.passive"));
        await().untilAsserted(() -> assertThat(stored(kind).guardedContainers()).containsExactly("main", "sync"));
        assertThat(stored(kind).warnings()).isEqualTo(events("GuardLimited"));

        cluster.stopLeader();
        cluster.pass(Duration.ofSeconds(1));
        cluster.lead();
        await().until(() -> !cluster.status("web").conditions().isEmpty());
        apply(kind, spec.formatted(", passive: [sync]"));
        awaitPods(2);
        await().untilAsserted(() -> assertThat(stored(kind).passiveContainers()).containsExactly("sync"));
        assertThat(stored(kind).warnings()).isEmpty();
        assertThat(cluster.all(Event.class)).filteredOn(event -> event.getReason().equals("GuardLimited"))
                .extracting(Event::getCount).containsExactly(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE", "PERSISTENT"})
    void noPodIsCreatedUntilTheEntryPointOfEachSidecarIsKnown(WorkloadKind kind) {
        AtomicBoolean down = new AtomicBoolean(true);
        cluster.standbyWithImages((image, _) -> {
            if (image.equals("other") && down.get()) {
                throw new IOException("its registry is down");
            }
            return new ImageConfig("sha256:" + "a".repeat(64), List.of(), List.of("/sync"), "");
        });
        lead(kind, RUN + "guard: {}, sidecars: [{name: known, image: allowed}, {name: late, image: other}]");
        await().until(() -> cluster.status("web").phase() == Phase.Refused || !cluster.all(Pod.class).isEmpty());
        assertThat(cluster.all(Pod.class)).isEmpty();
        assertThat(cluster.status("web").lastError()).contains("other", "its registry is down", "guard.passive");

        down.set(false);
        cluster.pass(Duration.ofMinutes(1));
        Pod pod = awaitPods(1).getFirst();

        assertThat(PodContainers.all(pod.getSpec())).filteredOn(container -> container.getName().equals("late"))
                .singleElement().satisfies(late -> assertThat(late.getCommand()).endsWith("--", "/sync"));
        await().untilAsserted(() -> assertThat(guard().guardedContainers()).contains("known", "late"));
    }

    @Test
    void theDefaultGuardReadsNoRegistry() {
        List<String> read = new CopyOnWriteArrayList<>();
        cluster.guard = new GuardConfig(true, List.of(), List.of(), RegistryConfig.NONE, true);
        cluster.standbyWithImages((image, _) -> {
            read.add(image);
            throw new IOException("it is down");
        });
        lead(WorkloadKind.PROCESS, RUN + "sidecars: [{name: sync, image: app}]");
        await().untilAsserted(() -> assertThat(guard().unguardedContainers()).containsExactly("sync"));
        assertThat(read).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE", "PERSISTENT"})
    void aPodWaitsForTheLeaseInItsInitContainerAndIsNotRunningWhileThatRuns(WorkloadKind kind) throws IOException {
        lead(kind, WITH_INIT);
        Pod pod = report(awaitPods(1).getFirst(), "node", "Pending", Map.of("migrate", GuardedPods.RUNNING));
        await().until(() -> cluster.reason("web").equals("WaitingForLease"));

        hold(pod);
        assertThat(cluster.reason("web")).isNotEqualTo("WaitingForLease");
        assertNotRunning(Phase.Pending);

        report(pod, "node", "Running", Map.of());
        await().until(() -> cluster.status("web").healthy());
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE"})
    void aHolderInBackOffIsNotActiveAlthoughItsStandbysContainerRuns(WorkloadKind kind) throws IOException {
        lead(kind, WITH_STANDBY);
        List<Pod> pods = awaitPods(2);
        report(pods.getLast(), "other", "Running", Map.of());
        hold(report(pods.getFirst(), "node", "Running", Map.of("main", GuardedPods.BACKING_OFF)));
        assertNotRunning(Phase.BackingOff);
        assertThat(cluster.status("web").lastError()).contains("CrashLoopBackOff");
    }

    @ParameterizedTest
    @CsvSource({"node, False", "other, True"})
    void aStandbyOnTheHoldersNodeIsReportedAndTheWorkloadStaysHealthy(String node, Condition.Status redundant)
            throws IOException {
        lead(WorkloadKind.PROCESS, WITH_STANDBY);
        List<Pod> pods = awaitPods(2);
        report(pods.getLast(), node, "Running", Map.of());
        hold(report(pods.getFirst(), "node", "Running", Map.of()));
        await().until(() -> cluster.status("web").healthy() && guard().standbys() == 1);

        Condition condition = cluster.status("web").condition(Condition.NODE_REDUNDANT).orElseThrow();
        assertThat(condition.status()).isEqualTo(redundant);
        assertThat(condition.message().contains("same node")).isEqualTo(node.equals("node"));
        assertThat(String.join("", guard().warnings())).isEqualTo(condition.message());
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE", "PERSISTENT"})
    void aLostPodWithAnUnguardedWriterStaysAndTheStatusGivesTheRemedy(WorkloadKind kind) throws IOException {
        cluster.standbyWithImages((_, _) -> new ImageConfig("sha256:" + "a".repeat(64), List.of(), List.of(), ""));
        lead(kind, RUN + "guard: {leaseDuration: 1h}, template: {spec: {volumes: [{name: d, hostPath: {path: /d}}],"
                + " containers: [{name: main}, {name: sync, image: app, volumeMounts: [{name: d, mountPath: /d}]}]}}");
        Pod pod = report(awaitPods(1).getFirst(), "node", "Running", Map.of());
        hold(pod);
        assertThat(guard().warnings().toString()).contains("container sync can write a volume", "not force-deleted");

        await().until(() -> {
            cluster.pass(Duration.ofSeconds(100));
            return cluster.reason("web").equals("UnguardedWriter");
        });
        assertThat(cluster.status("web").active()).isFalse();
        assertThat(cluster.status("web").lastError())
                .contains("delete pod " + pod.getMetadata().getName() + " --force");
        assertThat(cluster.client.resource(pod).require().isMarkedForDeletion()).isFalse();
        assertThat(events("PodLost")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE", "PERSISTENT"})
    void aPodThatMustNotResumeIsDeletedGracefully(WorkloadKind kind) {
        lead(kind, WITH_INIT + ", restartPolicy: Always");
        Pod pod = awaitPods(1).getFirst();
        // An event is named by its object and its time.
        cluster.pass(Duration.ofSeconds(1));
        report(pod, "node", "Running", Map.of("main", GuardedPods.exited(GuardedContainer.POD_OUTDATED)));

        await().untilAsserted(() -> assertThat(events("PodReplaced")).singleElement().asString()
                .contains(pod.getMetadata().getName()));
        assertThat(cluster.client.resource(pod).require().getMetadata().getDeletionGracePeriodSeconds()).isEqualTo(30);
    }

    private void assertNotRunning(Phase phase) {
        await().untilAsserted(() -> assertThat(cluster.status("web"))
                .extracting(WorkloadStatus::phase, WorkloadStatus::active, WorkloadStatus::healthy)
                .containsExactly(phase, false, false));
    }

    private void lead(WorkloadKind kind, String spec) {
        apply(kind, spec);
        cluster.lead();
    }

    private void apply(WorkloadKind kind, String spec) {
        cluster.apply(kind, "web", spec + (kind == WorkloadKind.PROCESS ? "" : ", replicas: 1"));
    }

    /** The pods, once that many may be scheduled. */
    private List<Pod> awaitPods(int count) {
        return await().until(() -> cluster.all(Pod.class), pods -> pods.size() == count
                && pods.stream().allMatch(pod -> pod.getSpec().getSchedulingGates().isEmpty()));
    }

    private Pod report(Pod pod, String node, String phase, Map<String, String> states) {
        String name = pod.getMetadata().getName();
        if (pod.getSpec().getNodeName() == null) {
            cluster.client.raw("/api/v1/namespaces/default/pods/" + name + "/binding", "POST",
                    Map.of("apiVersion", "v1",
                            "kind", "Binding", "metadata", Map.of("name", name), "target",
                            Map.of("kind", "Node", "name", node)));
        }
        return cluster.client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                cluster.client.getKubernetesSerialization()
                        .asJson(Map.of("status", GuardedPods.in(pod, phase, states).getStatus())));
    }

    private void hold(Pod pod) throws IOException {
        String name = pod.getMetadata().getName();
        new KubernetesGuardLease(
                new RemoteLeaseObject(new ClientApi(cluster.client, Duration.ofMinutes(1)), "default",
                        GuardedPod.lease(pod).orElseThrow()),
                new LeaseRecord.Candidate(name, pod.getMetadata().getUid(), pod.getSpec().getNodeName(), LEASE), "",
                cluster.time, cluster.clock).hold("claim", true);
        await().until(() -> guard().holder().equals(name));
    }

    private GuardStatus guard() {
        return cluster.status("web").guard();
    }

    private GuardStatus stored(WorkloadKind kind) {
        return Optional.ofNullable(cluster.all(CustomResources.type(kind)).getFirst().getStatus())
                .orElse(WorkloadStatus.UNKNOWN).guard();
    }

    private List<String> events(String reason) {
        return cluster.all(Event.class).stream().filter(event -> event.getReason().equals(reason))
                .map(Event::getMessage).toList();
    }
}
