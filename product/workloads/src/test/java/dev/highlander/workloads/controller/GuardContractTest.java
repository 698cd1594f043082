package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Request;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessServer;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What the leader does and reports for a guarded Deployment, whether it is declared or injected. The test plays the agent and the nodes. */
@ParameterizedClass
@EnumSource(GuardContractTest.Source.class)
@Tag("integration")
class GuardContractTest {
    private static final Duration LEASE = Duration.ofMinutes(1);
    private static final WorkloadKey WEB = new WorkloadKey(WorkloadKind.SERVICE, "default", "web");

    private final WorkloadCluster cluster = new WorkloadCluster();
    private final Pod pod;
    private final RemoteLeaseObject lease;
    private long epochs;

    enum Source {
        DECLARED, INJECTED
    }

    GuardContractTest(Source source) throws Exception {
        if (source == Source.DECLARED) {
            cluster.apply(WorkloadKind.SERVICE, "web",
                    "image: web, command: [web], args: [web], replicas: 1, ports: [{name: web, containerPort: 80, servicePort: 80}], guard: {leaseDuration: 1m}");
        } else {
            cluster.client.resource(InjectedWorkloadsTest.injected("web", Map.of(), LEASE)).create();
        }
        cluster.lead();
        cluster.until("it runs", () -> cluster.all(Pod.class).stream().anyMatch(each -> new PodFacts(each).ready()));
        pod = cluster.all(Pod.class).getFirst();
        lease = new RemoteLeaseObject(new ClientApi(cluster.client, Duration.ofMinutes(1)), "default",
                GuardedPod.lease(pod).orElseThrow());
        await().until(() -> lease.read().isPresent());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aWorkloadIsReadyOnlyWhileAPodHoldsTheLease() throws Exception {
        cluster.until("it waits", () -> reason(Condition.READY).equals("WaitingForLease"));
        assertThat(status().active()).isFalse();
        assertThat(reason(Condition.FAILING_OVER)).as("a first start is no failover").isEmpty();
        renew(Map.of());
        cluster.until("it is healthy", () -> status().healthy());
        assertThat(status().guard().holder()).isEqualTo(pod.getMetadata().getName());
        assertThat(report().details()).containsEntry("holder", pod.getMetadata().getName()).containsEntry("epoch",
                epoch());

        cluster.pass(LEASE.multipliedBy(3).dividedBy(4));
        await().until(() -> reason(Condition.READY).equals("WaitingForLease"));
        assertThat(status().guard().holder()).isEmpty();
        assertThat(report().details()).containsEntry("failoverPhase", "Silent");
    }

    @Test
    void aNetworkPolicyIsNamedWhenNobodyGetsTheLease() {
        cluster.client.resource("""
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: deny-all, namespace: default}
                spec: {podSelector: {}, policyTypes: [Egress]}
                """).create();
        cluster.until("the policy is named", () -> {
            cluster.pass(Duration.ofSeconds(5));
            return reason(Condition.READY).equals("EgressRestricted");
        });
        assertThat(status().lastError()).contains("NetworkPolicy deny-all");
    }

    @Test
    void aHolderThatRunsOnItsWitnessesIsHealthy() throws Exception {
        try (WitnessServer server = WitnessServer.bind(InetAddress.getLoopbackAddress(), 0)) {
            List<IOException> failures = new CopyOnWriteArrayList<>();
            Promises promises = new Promises(
                    new Witness("leader", "place", "id", server.host(), server.port(), "elsewhere", ""), cluster.time);
            server.start(promises, failures::add);
            try (AutoCloseable _ = cluster.leader().tasks().serveAsWitness(promises)) {
                String witness = "leader,place,id," + server.host() + "," + server.port() + ",elsewhere,";
                hold(Map.of(Field.DURATION_MILLIS, "900000", Field.WITNESS_TERMS, "claim,60000,key", Field.WITNESSES,
                        witness,
                        Field.WITNESS_OFFERS, witness));
                for (int i = 1; i <= 4; i++) {
                    Request vouch = new Request(Request.Kind.VOUCH, "default/" + GuardedPod.lease(pod).orElseThrow(),
                            "key", "place", "id", Long.MAX_VALUE, i);
                    await().until(() -> promises.respond(vouch).orElse(false));
                    cluster.pass(LEASE.dividedBy(2));
                }
                await().until(() -> status().guard().protection().equals("OnWitnesses"));
                assertThat(status().healthy()).isTrue();
                assertThat(report().details()).containsEntry("holder", pod.getMetadata().getName())
                        .containsEntry("protection", "OnWitnesses");
            }
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void thePodOfAnExpiredLeaseIsRemoved() throws Exception {
        hold(Map.of());
        cluster.pass(LEASE);
        await().until(() -> !exists());
        assertThat(record().isFree()).isTrue();
        await().until(() -> hasEvent("PodLost") && reason(Condition.FAILING_OVER).equals("PodRemoved"));
    }

    @ParameterizedTest
    @CsvSource({"0, Normal Drill", "1, Warning PodLost"})
    void onlyTheDrilledEpochEndsWithoutAWarning(int epochsAgo, String expected) throws Exception {
        hold(Map.of(Field.DRILLED_EPOCH, Long.toString(epoch() - epochsAgo)));
        cluster.pass(LEASE);
        await().untilAsserted(() -> assertThat(cluster.all(Event.class))
                .filteredOn(event -> event.getMessage().startsWith("removed pod"))
                .extracting(event -> event.getType() + " " + event.getReason()).containsOnly(expected));
        assertThat(exists()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            runit has failed, probably because it is not PID 1. It gets a PID namespace | ip_unprivileged_port_start
            runit must be PID 1, and this container may not create a PID namespace      | keeps failing
            """)
    void anInitThatFailsUnderTheGateIsAWarningWithARemedy(String ofGate, String expected) throws Exception {
        hold(Map.of());
        // An event is named by its object and time, and the Deployment's controller has used this instant.
        cluster.pass(Duration.ofSeconds(1));
        cluster.client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON), """
                [{"op": "add", "path": "/status/containerStatuses/0/lastState",
                  "value": {"terminated": {"exitCode": 111, "message": "%s"}}}]""".formatted(ofGate));
        await().untilAsserted(() -> assertThat(cluster.all(Event.class))
                .filteredOn(event -> event.getReason().equals("GuardLimited")).extracting(Event::getMessage)
                .singleElement().asString().contains("runit", expected, "Set `command`"));
        assertThat(status().guard().warnings()).anyMatch(warning -> warning.contains(expected));
    }

    @Test
    void aHolderRunsOnWhileNoOtherNodeCanTakeIt() throws Exception {
        hold(Map.of());
        // An event is named by its object and time, and the Deployment's controller has used this instant.
        cluster.pass(Duration.ofSeconds(1));
        silence("node");
        await().until(() -> hasEvent("MostNodesSilent"));
        renewFor(Duration.ofMinutes(3));
        assertThat(reason(Condition.FAILOVER_BLOCKED)).isEqualTo("MostNodesSilent");

        addNode("other", true);
        renewFor(Duration.ofMinutes(3));
        assertThat(reason(Condition.FAILOVER_BLOCKED)).isEqualTo("NoSuccessor");
        assertThat(reason(Condition.FAILING_OVER)).isEqualTo("Stranded");
        assertThat(status().guard().warnings())
                .anyMatch(warning -> warning.endsWith("no other node is ready and accepts the pod"));
        assertThat(record().get(Field.SWITCHOVER)).isEmpty();
        await().until(() -> hasEvent("MostNodesSilent") && hasEvent("NoSuccessor"));

        cluster.client.nodes().withName("other").edit(node -> new NodeBuilder(node).withNewSpec().endSpec().build());
        cluster.pass(LEASE.dividedBy(2));
        await().until(() -> record().get(Field.SWITCHOVER).equals(LeaseRecord.ANYBODY));
        assertThat(exists()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, TenantPaused, tenant", "false, WorkloadPaused, workload"})
    void aPauseKeepsThePodOfAnExpiredLeaseUntilItEnds(boolean tenant, String reason, String onLease) throws Exception {
        hold(Map.of());
        ConfigMap pause = cluster.client.resource(new ConfigMapBuilder().withNewMetadata().withNamespace("default")
                .withName("highlander-interventions-" + KubernetesFence.suffix("default")).endMetadata()
                .addToData(tenant ? "paused" : "paused.service.default.web", "{}").build()).create();
        await().until(() -> record().get(Field.PAUSED).equals(onLease));
        assertThat(reason(Condition.PAUSED)).isEqualTo(reason);
        assertThat(report().details()).containsEntry("paused", true);

        cluster.pass(LEASE.multipliedBy(5));
        await().until(() -> reason(Condition.FAILOVER_BLOCKED).equals("Paused"));
        assertThat(exists()).isTrue();

        cluster.client.resource(pause).delete();
        await().until(() -> !exists() && reason(Condition.PAUSED).isEmpty());
        assertThat(record().get(Field.PAUSED)).isEmpty();
    }

    @Test
    void theWaitForSilentWitnessesEndsALeaseAfterTheNodeWasMarkedOutOfServiceAlthoughItIsDeleted() throws Exception {
        addNode("lost", false);
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            hold(Map.of(Field.NODE, "lost", Field.DURATION_MILLIS, "900000", Field.WITNESS_TERMS, "claim,60000,key",
                    Field.WITNESSES, "gone,place,id,127.0.0.1," + silent.getLocalPort() + ",elsewhere,"));
            silence("lost");
            cluster.client.nodes().withName("lost").edit(node -> new NodeBuilder(node).withNewSpec().addNewTaint()
                    .withKey(NodeView.OUT_OF_SERVICE).withEffect("NoExecute").endTaint().endSpec().build());
            cluster.pass(LEASE);
            await().until(() -> status().guard().protection().equals("AwaitingWitnesses"));
            assertThat(record().isFree()).isFalse();

            cluster.client.nodes().withName("lost").delete();
            cluster.pass(LEASE);
            await().until(() -> record().isFree() && hasEvent("HolderGone"));
        }
    }

    private void hold(Map<Field, String> more) throws IOException {
        renew(more);
        cluster.until("it holds", () -> status().healthy());
    }

    private void renew(Map<Field, String> more) throws IOException {
        LeaseRecord next = record().with(Field.HOLDER, pod.getMetadata().getName())
                .with(Field.POD_UID, pod.getMetadata().getUid()).with(Field.NODE, "node").with(Field.CLAIM, "claim")
                .with(Field.EPOCH, Long.toString(epoch())).with(Field.RELEASED, "").with(Field.CAUSE, "")
                .with(Field.RENEWED, cluster.clock.instant().toString().replace("Z", ".000000Z")).lasting(LEASE);
        for (Map.Entry<Field, String> field : more.entrySet()) {
            next = next.with(field.getKey(), field.getValue());
        }
        assertThat(lease.write(next)).isPresent();
    }

    /** The leader sees each renewal before the clock moves on. The kubelet is not run, as its node is silent. */
    private void renewFor(Duration span) throws IOException {
        for (long i = 0; i < span.dividedBy(LEASE.dividedBy(2)); i++) {
            cluster.pass(LEASE.dividedBy(2));
            epochs++;
            renew(Map.of());
            await().until(() -> status().guard().epoch() == epoch());
        }
    }

    private long epoch() {
        return 2_000_000_000L + epochs;
    }

    /** As the node controller does when a kubelet falls silent. */
    private void silence(String name) {
        cluster.client.nodes().withName(name).editStatus(node -> new NodeBuilder(node).editStatus().editFirstCondition()
                .withStatus("Unknown").endCondition().endStatus().build());
        if (name.equals(pod.getSpec().getNodeName())) {
            cluster.client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"status\": {\"conditions\": [{\"type\": \"Ready\", \"status\": \"False\"}]}}");
        }
    }

    private void addNode(String name, boolean cordoned) {
        cluster.client.resource(new NodeBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec()
                .withUnschedulable(cordoned).endSpec().withNewStatus().addNewCondition().withType("Ready")
                .withStatus("True")
                .endCondition().endStatus().build()).create();
    }

    private WorkloadReport report() {
        return cluster.leader().queries().inspect(WEB).report();
    }

    private WorkloadStatus status() {
        return report().status();
    }

    private String reason(String condition) {
        return status().condition(condition).map(Condition::reason).orElse("");
    }

    private LeaseRecord record() throws IOException {
        return lease.read().orElseThrow();
    }

    private boolean exists() {
        return cluster.client.resource(pod).get() != null;
    }

    private boolean hasEvent(String reason) {
        return cluster.all(Event.class).stream().anyMatch(event -> event.getReason().equals(reason));
    }
}
