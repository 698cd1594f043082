package dev.highlander.server.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.cli.UserError;
import dev.highlander.console.model.ServerControl;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.host.HostProgram;
import dev.highlander.host.PodNotice;
import dev.highlander.host.ProgramLimits;
import dev.highlander.server.saved.ServerReports;
import dev.highlander.server.up.EmbeddedClusterParts;
import dev.highlander.testkit.ManualTime;
import dev.highlander.workloads.base.runs.UnstartedPods;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the servers of a shared store learn from each other's Nodes. {@code scripts/three-servers} runs real ones. */
class ServerNodesTest {
    @AutoClose
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    @AutoClose
    private final ApiServer api = ApiServer.over(store, ApiServerOptions.defaults(new ManualTime()));
    @AutoClose
    private final KubernetesClient client = EmbeddedClusterParts
            .client(new LocalClients(api.handler(), new KubernetesSerialization()), "test");
    private final Set<InetSocketAddress> blocked = new HashSet<>();
    private final ServerMaintenance maintenance = new ServerMaintenance(client, "one",
            new ClockOffsets(new ManualTime(), InstantSource.system()), key -> key.name().equals("paused"));

    @Test
    void anotherMachineIsRefusedANodesNameUntilTheNodeIsDeleted() {
        NodeClaims first = new NodeClaims(client, "first");
        NodeClaims second = new NodeClaims(client, "second");
        assertThat(first.claim("web")).isTrue();
        assertThat(first.claim("web")).isFalse();
        assertThatThrownBy(() -> second.claim("web")).isInstanceOf(UserError.class)
                .hasMessageContaining("highlander servers remove web");

        client.nodes().withName("web").delete();

        assertThat(second.claim("web")).isTrue();
        assertThatThrownBy(() -> first.claim("web")).isInstanceOf(UserError.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {10250, PeerServers.WITNESS_PORT})
    void aPortThatStaysBlockedIsReportedOnBothServersUntilItOpens(int port) {
        PeerServers one = server("one", "127.0.0.1", 10250);
        PeerServers two = server("two", "127.0.0.2", 10250);
        blocked.add(new InetSocketAddress("127.0.0.2", port));
        for (int i = 1; i < PeerServers.FAILURES_TO_REPORT; i++) {
            assertThat(check(one)).isEmpty();
        }
        assertThat(check(one)).startsWith("cannot reach server two at 127.0.0.2:" + port);
        assertThat(check(two)).startsWith("server one cannot reach this one at 127.0.0.2:" + port);

        blocked.clear();

        assertThat(check(one)).isEmpty();
        assertThat(check(two)).isEmpty();
    }

    @Test
    void aServerWithoutAnAddressIsReportedUntilItsNodeIsDeleted() {
        PeerServers one = server("one", "127.0.0.1", 10250);
        server("two", "127.0.0.1", 0);
        assertThat(check(one)).startsWith("server two has no --address");

        client.nodes().withName("two").delete();

        assertThat(check(one)).isEmpty();
    }

    @Test
    void anAddressThatTheMachineHasLostIsReported() {
        assertThat(check(server("one", "203.0.113.77", 10250)))
                .contains("203.0.113.77 is not an address of this machine");
    }

    @Test
    void aServerWhoseWorkersHaveNoRoomElsewhereSaysSo() {
        server("one", "127.0.0.1", 10250);
        server("two", "127.0.0.2", 10250);
        client.nodes().withName("one").edit(
                node -> node.edit().editMetadata().addToLabels(HostProgram.NODE_LABEL, "true").endMetadata().build());
        client.nodes().withName("one").editStatus(node -> {
            new ProgramLimits(1, 1).asResources().forEach(
                    (name, limit) -> node.getStatus().getAllocatable().put(name, new Quantity(limit.toString())));
            return node;
        });
        podOnTwo("first", "WorkloadProcess", HostProgram.NODE_LABEL + ": 'true'");
        assertThat(two().capacityProblem()).isEmpty();

        podOnTwo("second", "WorkloadProcess", HostProgram.NODE_LABEL + ": 'true'");

        assertThat(two().capacityProblem()).contains("no room for 1 of its workers", "--max-programs");
    }

    @Test
    void aDrainStopsOnlyWorkersThatCanMoveAndLastsUntilTheRunsHaveEnded() {
        server("one", "127.0.0.1", 10250);
        server("two", "127.0.0.2", 10250);
        podOnTwo("backup", "Job", "");
        podOnTwo("paused", "WorkloadProcess", "");
        podOnTwo("tied", "WorkloadProcess", "kubernetes.io/hostname: two");
        podOnTwo("worker", "WorkloadProcess", "");

        maintenance.drain("two");
        assertThat(two().programs()).containsExactly(
                new ServerControl.Program("default", "backup", "backup-1", false, ""),
                new ServerControl.Program("default", "paused", "", false, "it is paused"),
                new ServerControl.Program("default", "tied", "", false, "no other server may run it"),
                new ServerControl.Program("default", "worker", "", true, ""));
        for (String pod : List.of("worker-pod", "backup-pod")) {
            assertThat(two().state()).isEqualTo(ServerControl.State.Draining);
            client.pods().inNamespace("default").withName(pod).withGracePeriod(0).delete();
        }
        assertThat(two().state()).isEqualTo(ServerControl.State.Drained);

        maintenance.resume("two");
        assertThat(two().state()).isEqualTo(ServerControl.State.Ready);
    }

    @Test
    void aDrainMovesAWorkerAsSoonAsAnotherServerMayRunIt() {
        server("one", "127.0.0.1", 10250);
        server("two", "127.0.0.2", 10250);
        podOnTwo("worker", "WorkloadProcess", "");
        assertThat(maintenance.drain("one")).doesNotContain("Warning");
        assertThat(maintenance.drain("two")).contains("no other server is ready");
        maintenance.continueDrains();
        assertThat(two().programs().getFirst().staysBecause()).isEqualTo("no other server may run it");

        maintenance.resume("one");
        maintenance.continueDrains();
        assertThat(two().programs().getFirst().stopping()).isTrue();
    }

    @Test
    void aCordonMovesNothingEvenAfterADrainThatKubectlHasEnded() {
        server("two", "127.0.0.2", 10250);
        podOnTwo("worker", "WorkloadProcess", "");
        maintenance.drain("two");
        for (boolean cordoned : List.of(false, true)) {
            client.nodes().withName("two").patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"spec\":{\"unschedulable\":" + cordoned + "}}");
            maintenance.continueDrains();
        }
        server("one", "127.0.0.1", 10250);
        maintenance.continueDrains();

        assertThat(two().state()).isEqualTo(ServerControl.State.Drained);
        assertThat(two().programs().getFirst().staysBecause()).contains("only cordoned");
    }

    @Test
    void aRemovalReleasesAWorkerAtOnceButNotARun() {
        server("two", "127.0.0.2", 10250);
        podOnTwo("worker", "WorkloadProcess", HostProgram.NODE_LABEL + ": 'true'");
        podOnTwo("backup", "Job", HostProgram.NODE_LABEL + ": 'true'");
        silenceTwo();

        maintenance.remove("two", true);

        assertThat(client.pods().inNamespace("default").list().getItems())
                .extracting(pod -> pod.getMetadata().getName())
                .containsExactly("backup-pod");
    }

    @Test
    void aRunningServerIsNeverRemovedAndASilentOneOnlyAfterAConfirmation() {
        server("two", "127.0.0.2", 10250);
        podOnTwo("worker", "WorkloadProcess", "");
        assertThatThrownBy(() -> maintenance.remove("two", true)).hasMessageContaining("is running");

        silenceTwo();
        maintenance.drain("two");
        assertThatThrownBy(() -> maintenance.remove("two", false)).hasMessageContaining("could run twice");

        maintenance.remove("two", true);
        assertThat(maintenance.list()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0.11.0, waiting-pod", "0.10.0, ''"})
    void aRemovalTakesBackOnlyARunThatTheServerWouldHaveClaimed(String version, String takenBack) {
        server("two", "127.0.0.2", 10250);
        client.nodes().withName("two").editStatus(node -> node.edit().editStatus().editNodeInfo()
                .withKubeletVersion("v1.34.0+highlander-" + version).endNodeInfo().endStatus().build());
        podOnTwo("worker", "WorkloadProcess", "");
        podOnTwo("waiting", "Job", "");
        podOnTwo("claimed", "Job", "");
        client.pods().inNamespace("default").withName("claimed-pod").editStatus(pod -> {
            PodNotice.START_CLAIMED.set(pod.getStatus(), "main/0 by node two");
            return pod;
        });
        silenceTwo();

        maintenance.remove("two", true);

        assertThat(client.pods().inNamespace("default").list().getItems().stream().filter(UnstartedPods::includes)
                .map(pod -> pod.getMetadata().getName()).collect(Collectors.joining(" "))).isEqualTo(takenBack);
    }

    @Test
    void aRunThatIsClaimedDuringTheRemovalIsNotTakenBack() {
        server("two", "127.0.0.2", 10250);
        podOnTwo("run", "Job", "");
        List<Pod> read = client.pods().inNamespace("default").list().getItems();
        client.pods().inNamespace("default").withName("run-pod").editStatus(pod -> {
            PodNotice.START_CLAIMED.set(pod.getStatus(), "main/0 by node two");
            return pod;
        });

        assertThatThrownBy(() -> UnclaimedRuns.takeBack(client, client.nodes().withName("two").require(), read))
                .isInstanceOfSatisfying(KubernetesClientException.class,
                        conflict -> assertThat(conflict.getCode()).isEqualTo(409));
    }

    @Test
    void aForcedFailoverCoversOnlyTheLeasesThatAServerWhichIsOffCertainlyHolds() {
        server("two", "127.0.0.2", 10250);
        lease("worker", "two", "pod", "");
        lease("elsewhere", "one", "pod", "");
        lease("released", "two", "", "");
        lease("restored", "two", "pod", "lost-changes");
        assertThatThrownBy(() -> maintenance.removeAndForceFailover("two")).hasMessageContaining("is running");
        assertThat(forcedLeases()).isEmpty();
        silenceTwo();

        assertThat(maintenance.removeAndForceFailover("two")).contains("is removed",
                "Forced the failover of default/worker (epoch 7)", "runs twice", "keep waiting: default/restored");
        assertThat(forcedLeases()).containsExactly("worker=7");
        assertThat(maintenance.list()).isEmpty();
    }

    @Test
    void aPlainRemovalForcesNothingButTheFailoverCanBeForcedLater() {
        server("two", "127.0.0.2", 10250);
        lease("worker", "two", "pod", "");
        silenceTwo();
        maintenance.remove("two", true);
        assertThat(forcedLeases()).isEmpty();

        assertThatThrownBy(() -> maintenance.removeAndForceFailover("tow")).hasMessageContaining("no server is called");
        assertThat(maintenance.removeAndForceFailover("two")).contains("was removed before");
        assertThat(forcedLeases()).containsExactly("worker=7");
    }

    @Test
    void anEpochThatBeginsDuringTheRemovalIsNotForced() {
        lease("worker", "two", "pod", "");
        ServerLeases leases = ServerLeases.read(client, "two");
        client.leases().inNamespace("default").withName("worker").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"annotations\":{\"" + LeaseRecord.Field.EPOCH.annotation() + "\":\"8\"}}}");

        leases.force();

        assertThat(forcedLeases()).containsExactly("worker=7");
    }

    private void silenceTwo() {
        Node node = client.nodes().withName("two").require();
        node.getStatus().getConditions().getFirst().setStatus("Unknown");
        client.resource(node).updateStatus();
    }

    private void lease(String name, String node, String holder, String recordedUid) {
        LeaseRecord record = new LeaseRecord("", Map.of(LeaseRecord.Field.EPOCH, "7", LeaseRecord.Field.NODE, node,
                LeaseRecord.Field.HOLDER, holder, LeaseRecord.Field.RECORDED_UID, recordedUid));
        client.resource(record.json(name)).inNamespace("default").create();
    }

    /** Each as {@code NAME=EPOCH}. */
    private List<String> forcedLeases() {
        String annotation = LeaseRecord.Field.FORCE_FAILOVER.annotation();
        return client.leases().inNamespace("default").list().getItems().stream().map(Lease::getMetadata)
                .filter(lease -> lease.getAnnotations().containsKey(annotation))
                .map(lease -> lease.getName() + "=" + lease.getAnnotations().get(annotation)).toList();
    }

    private ServerControl.Server two() {
        return maintenance.list().getLast();
    }

    private void podOnTwo(String workload, String ownerKind, String nodeSelector) {
        client.resource("""
                apiVersion: v1
                kind: Pod
                metadata:
                  name: %1$s-pod
                  namespace: default
                  labels: {app: %1$s, managed-by: k8-highlander}
                  ownerReferences: [{apiVersion: example.test/v1, kind: %2$s, name: %1$s-1, uid: owner}]
                spec: {nodeName: two, nodeSelector: {%3$s}, containers: [{name: main, image: none}]}
                """.formatted(workload, ownerKind, nodeSelector)).create();
    }

    private static String check(PeerServers server) {
        server.check();
        return server.problem().orElse("");
    }

    private PeerServers server(String name, String address, int kubeletPort) {
        client.resource("""
                apiVersion: v1
                kind: Node
                metadata: {name: %s, labels: {%s: "6443"}}
                status:
                  nodeInfo: {kubeletVersion: %s}
                  addresses: [{type: InternalIP, address: %s}]
                  daemonEndpoints: {kubeletEndpoint: {Port: %s}}
                  conditions: [{type: Ready, status: "True"}]
                """.formatted(name, ServerReports.API_PORT_LABEL, EmbeddedClusterParts.NODE_VERSION, address,
                kubeletPort)).create();
        // As the node controller would.
        client.nodes().withName(name).patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"taints\":null}}");
        return new PeerServers(client, name, InetAddress.ofLiteral(address), endpoint -> !blocked.contains(endpoint));
    }
}
