package dev.highlander.app.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.UserError;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the servers of a shared store learn from each other's Nodes. {@code scripts/three-servers} runs real ones. */
class ServerNodesTest {
    @AutoClose
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    @AutoClose
    private final ApiServer api = ApiServer.over(store, ApiServerOptions.defaults(new ManualTime()));
    @AutoClose
    private final KubernetesClient client = EmbeddedCluster
            .client(new LocalClients(api.handler(), new KubernetesSerialization()), "test");
    private final Set<InetSocketAddress> blocked = new HashSet<>();

    @Test
    void anotherMachineIsRefusedANodesNameUntilTheNodeIsDeleted() {
        NodeClaims first = new NodeClaims(client, "first");
        NodeClaims second = new NodeClaims(client, "second");
        assertThat(first.claim("web")).isTrue();
        assertThat(first.claim("web")).isFalse();
        assertThatThrownBy(() -> second.claim("web")).isInstanceOf(UserError.class)
                .hasMessageContaining("kubectl delete node web");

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
                """.formatted(name, PeerServers.API_PORT_LABEL, Nodes.VERSION, address, kubeletPort)).create();
        return new PeerServers(client, name, InetAddress.ofLiteral(address), endpoint -> !blocked.contains(endpoint));
    }
}
