package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.guard.failover.Switchover;
import dev.highlander.workloads.guard.storage.LateWrites;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader and a guarded pod on NFS whose lease expires. The test plays the agent. */
@Tag("integration")
class UnfencedVolumeTest {
    private static final Duration LEASE = Duration.ofHours(1);
    private static final String SPEC = "image: db, command: [run], args: [db], guard: {leaseDuration: 1h}, template: {spec:"
            + " {volumes: [{name: data, nfs: {server: files, path: /}}], containers: [{name: main}]}}, ";

    @AutoClose
    private final WorkloadCluster cluster;

    UnfencedVolumeTest() throws InterruptedException {
        cluster = new WorkloadCluster();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROCESS    | ''                      | a lost pod is left alone
            PROCESS    | nodeLossPolicy: replace | nodeLossPolicy: replace
            SERVICE    | replicas: 1             | a lost pod is left alone
            PERSISTENT | replicas: 1             | a lost pod is left alone
            CRON_JOB   | schedule: "1 12 * * *", timeZone: UTC | a lost pod is left alone
            """)
    void aDeclaredPodStaysUntilItsCustomResourceAcceptsLateWrites(WorkloadKind kind, String more, String warning)
            throws IOException {
        cluster.apply(kind, "db", SPEC + more);
        Pod pod = loseLease(kind, warning);
        accept(cluster.all(CustomResources.type(kind)).getFirst(), pod);
    }

    @Test
    void anInjectedPodStaysUntilItsObjectAcceptsLateWrites() throws IOException {
        Deployment deployment = new DeploymentBuilder(InjectedWorkloadsTest.injected("db", Map.of(), LEASE)).build();
        deployment.getSpec().getTemplate().getSpec().getVolumes()
                .add(new VolumeBuilder().withName("data").withNewNfs("/", false, "files").build());
        cluster.client.resource(deployment).create();
        accept(deployment, loseLease(WorkloadKind.SERVICE, "a lost pod is left alone"));
    }

    @Test
    void aSwitchoverIsRefusedWhileTheNodeOfTheHolderIsSilent() throws IOException {
        String spec = "volumes: [{name: data, nfs: {server: files, path: /}}],"
                + " containers: [{name: main, image: db, command: [run]}]";
        Pod holder = GuardedPods.in(GuardedPods.of("old", "gone", spec), "Running",
                Map.of("main", GuardedPods.RUNNING));
        RemoteLeaseObject lease = GuardedPods.hold(cluster.client, holder, LEASE);
        assertThatThrownBy(() -> Switchover.request(cluster.client,
                List.of(holder, GuardedPods.running(GuardedPods.of("standby", "node", spec))), Optional.empty(),
                Instant.EPOCH))
                .hasMessageContainingAll("node is silent", "volume data is unfenced");
        assertThat(lease.read().orElseThrow().get(LeaseRecord.Field.SWITCHOVER)).isEmpty();
    }

    private Pod loseLease(WorkloadKind kind, String warning) throws IOException {
        cluster.lead();
        cluster.until("a cron job has its schedule", () -> kind != WorkloadKind.CRON_JOB
                || !cluster.history("cronjob").schedule().cursor().isEmpty());
        cluster.pass(Duration.ofSeconds(31));
        cluster.until("the status warns", () -> report(kind).status().guard().warnings().toString().contains(warning));
        Pod pod = cluster.all(Pod.class).getFirst();
        cluster.pass(Duration.ofSeconds(1));
        RemoteLeaseObject _ = GuardedPods.hold(cluster.client, pod, LEASE);
        cluster.until("it holds", () -> !report(kind).status().guard().holder().isEmpty());

        cluster.pass(LEASE);
        await().untilAsserted(
                () -> assertThat(report(kind).details()).containsEntry("failoverBlocked", "UnfencedVolume")
                        .containsEntry("failoverPhase", "Expired"));
        assertThat(report(kind).status().condition(Condition.FAILOVER_BLOCKED).orElseThrow().message())
                .contains("volume data", "kubectl taint node node", "accept-late-writes=data");
        cluster.pass(LEASE);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.all(Pod.class)).singleElement().matches(
                left -> left.getMetadata().getUid().equals(pod.getMetadata().getUid()) && !left.isMarkedForDeletion());
        return pod;
    }

    private void accept(HasMetadata object, Pod lost) {
        cluster.client.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\": {\"annotations\": {\"" + LateWrites.ANNOTATION + "\": \"data\"}}}");
        cluster.pass(Duration.ofSeconds(5));
        await().until(() -> cluster.all(Pod.class).stream()
                .noneMatch(pod -> pod.getMetadata().getUid().equals(lost.getMetadata().getUid())));
    }

    private WorkloadReport report(WorkloadKind kind) {
        return cluster.leader().queries().inspect(new WorkloadKey(kind, "default", "db")).report();
    }
}
