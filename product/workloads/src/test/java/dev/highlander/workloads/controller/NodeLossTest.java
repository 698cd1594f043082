package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.GuardLease.Outcome;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.Workload;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader's part in a loss of nodes. The test plays the agents. */
@Tag("integration")
class NodeLossTest {
    private static final Duration LEASE = Duration.ofHours(1);

    @Test
    void aNewPodAvoidsTheNodesOnWhichOtherWorkloadsAreLosingTheirLeases() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.configure(guarded("early"), guarded("late"), guarded("healthy"));
            cluster.lead();
            cluster.until("pods run", () -> cluster.all(Pod.class).size() == 3 && cluster.all(Pod.class).stream()
                    .allMatch(pod -> "Running".equals(pod.getStatus().getPhase())));
            String lostPod = pod(cluster, "early").orElseThrow().getMetadata().getUid();
            hold(cluster, "early", "node-1");
            cluster.pass(LEASE.dividedBy(6));
            hold(cluster, "late", "node-2");

            cluster.pass(LEASE.multipliedBy(3).dividedBy(4));
            cluster.until("both are silent",
                    () -> holder(cluster, "early").isEmpty() && holder(cluster, "late").isEmpty());
            assertThat(pod(cluster, "early").orElseThrow().getMetadata().getUid()).isEqualTo(lostPod);
            assertThat(cluster.status("early").guard().standbys()).as("a silent holder is no standby").isZero();
            hold(cluster, "healthy", "node-3");

            // The kubelet is not run from here on: it would count the lost program as still running.
            cluster.pass(LEASE.dividedBy(8));
            await().atMost(Duration.ofMinutes(1)).until(() -> pod(cluster, "early")
                    .filter(pod -> !pod.getMetadata().getUid().equals(lostPod)).isPresent());
            assertThat(avoided(pod(cluster, "early").orElseThrow()))
                    .containsExactly(List.of("node-1"), List.of("node-1", "node-2"));
            assertThat(lease(cluster, "late").read().orElseThrow().isFree()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"RENEWAL_FAILED, renewal-failed, Warning RenewalFailed", "STOPPED, released, Normal HandedOver"})
    void theEventSaysWhyTheProgramWasStopped(Outcome outcome, String cause, String event) throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.configure(guarded("job"));
            cluster.lead();
            cluster.until("the pod runs", () -> pod(cluster, "job")
                    .filter(pod -> "Running".equals(pod.getStatus().getPhase())).isPresent());
            hold(cluster, "job", "node-1").release("claim", outcome, Duration.ZERO);
            hold(cluster, "job", "node-1");

            cluster.until("it is told", () -> cluster.status("job").guard().lastFailoverCause().equals(cause)
                    && !leaseEvents(cluster).isEmpty());
            assertThat(leaseEvents(cluster)).containsExactly(event);
        }
    }

    @Test
    void theLeaderRecordsHowLongTheWorkloadWasNotReady() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.configure(guarded("job"));
            cluster.lead();
            cluster.until("the pod runs", () -> pod(cluster, "job")
                    .filter(pod -> "Running".equals(pod.getStatus().getPhase())).isPresent());
            hold(cluster, "job", "node-1").release("claim", Outcome.STOPPED, Duration.ZERO);
            cluster.pass(Duration.ofSeconds(20));
            hold(cluster, "job", "node-1");
            cluster.client.resource(pod(cluster, "job").orElseThrow()).editStatus(pod -> {
                pod.getStatus().getConditions().stream().filter(condition -> "Ready".equals(condition.getType()))
                        .forEach(ready -> ready
                                .setLastTransitionTime(cluster.clock.instant().plusSeconds(4).toString()));
                return pod;
            });

            cluster.until("it is told", () -> !cluster.status("job").guard().lastFailoverOutage().isEmpty());
            assertThat(cluster.status("job").guard().lastFailoverOutageMillis())
                    .isBetween(23_000L, 24_000L);
            assertThat(cluster.leader().queries().expectedOutage(guarded("job").key())).extractingByKey("parts")
                    .asString()
                    .contains("part=lease, time=1 h");
        }
    }

    @Test
    void aFullQuotaOfSecretsDoesNotPreventTheReplacement() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            String lost = runAndHold(cluster, "job");
            cluster.limit("secrets", 1);
            cluster.pass(LEASE);
            await().until(
                    () -> pod(cluster, "job").filter(pod -> !pod.getMetadata().getUid().equals(lost)).isPresent());
            await().untilAsserted(() -> assertThat(cluster.status("job").guard().warnings())
                    .anyMatch(warning -> warning.contains("exceeded quota")));
        }
    }

    @ParameterizedTest
    @CsvSource({"Not a name!, 2027-03-01T12:00:30Z", "node-2, 2999-01-01T00:00:00Z"})
    void aForgedLossInOneLeaseDoesNotSteerThePodsOfOthers(String node, String time) throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            String _ = runAndHold(cluster, "tenant");
            RemoteLeaseObject lease = lease(cluster, "tenant");
            assertThat(lease.write(lease.read().orElseThrow().with(LeaseRecord.Field.LOST_NODE, node)
                    .with(LeaseRecord.Field.LOST_AT, time))).isPresent();
            cluster.pass(Duration.ofSeconds(1));
            cluster.configure(guarded("tenant"), guarded("other"));
            await().until(() -> pod(cluster, "other").isPresent());
            assertThat(pod(cluster, "other").orElseThrow().getSpec().getAffinity()).isNull();
        }
    }

    /** Starts a workload and its leader, and returns the uid of the holder's pod. */
    private static String runAndHold(WorkloadCluster cluster, String name) throws IOException {
        cluster.configure(guarded(name));
        cluster.lead();
        cluster.until("the pod runs",
                () -> pod(cluster, name).filter(pod -> "Running".equals(pod.getStatus().getPhase())).isPresent());
        hold(cluster, name, "node-1");
        return pod(cluster, name).orElseThrow().getMetadata().getUid();
    }

    private static List<String> leaseEvents(WorkloadCluster cluster) {
        return cluster.client.v1().events().inNamespace("default").list().getItems().stream()
                .filter(event -> event.getMessage().contains("holds the lease"))
                .map(event -> event.getType() + " " + event.getReason()).toList();
    }

    private static Workload guarded(String name) {
        return Workloads.process(
                "{name: %s, image: busybox, command: [run], args: [%s], guard: {leaseDuration: 1h}}".formatted(name,
                        name));
    }

    /** Takes the lease for the workload's pod, and waits until the leader and its watch have seen it. */
    private static GuardLease hold(WorkloadCluster cluster, String name, String node) throws IOException {
        Pod pod = pod(cluster, name).orElseThrow();
        GuardLease lease = new KubernetesGuardLease(lease(cluster, name),
                new LeaseRecord.Candidate(pod.getMetadata().getName(), pod.getMetadata().getUid(), node, LEASE), "",
                cluster.time, cluster.clock);
        lease.hold("claim", true);
        cluster.until(name + " holds",
                () -> holder(cluster, name).equals(pod.getMetadata().getName()) && !cluster.leader().queries()
                        .inspect(guarded(name).key()).holders().tenures().isEmpty());
        return lease;
    }

    private static RemoteLeaseObject lease(WorkloadCluster cluster, String name) {
        return new RemoteLeaseObject(new ClientApi(cluster.client, Duration.ofMinutes(1)), "default",
                GuardedPod.lease(pod(cluster, name).orElseThrow()).orElseThrow());
    }

    private static String holder(WorkloadCluster cluster, String name) {
        return cluster.status(name).guard().holder();
    }

    private static Optional<Pod> pod(WorkloadCluster cluster, String name) {
        return Optional.ofNullable(cluster.client.pods().inNamespace("default").withName(name + "-pod").get());
    }

    private static List<List<String>> avoided(Pod pod) {
        return pod.getSpec().getAffinity().getNodeAffinity().getPreferredDuringSchedulingIgnoredDuringExecution()
                .stream().map(term -> term.getPreference().getMatchFields().stream()
                        .flatMap(field -> field.getValues().stream()).toList())
                .toList();
    }
}
