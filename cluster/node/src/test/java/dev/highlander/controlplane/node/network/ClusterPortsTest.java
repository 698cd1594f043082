package dev.highlander.controlplane.node.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.node.internal.ClusterPorts;
import dev.highlander.host.HostProgram;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.Ports;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.InstantSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ports of the cluster IPs beside other programs. The Services' range is on loopback, and so needs no route. */
@Tag("integration")
class ClusterPortsTest {
    private static final ServiceRange RANGE = ServiceRange.parse("127.96.0.0/16");
    private static final Pod CONTAINER = new PodBuilder().withNewMetadata().withNamespace("default").withName("p")
            .endMetadata().withNewSpec().endSpec().build();
    private static final Pod HOST_PROGRAM = new PodBuilder(CONTAINER).editSpec()
            .addToNodeSelector(HostProgram.NODE_LABEL, "true").endSpec().build();

    @AutoClose
    private final SystemTime time = new SystemTime("cluster-ports");
    @AutoClose
    private final TestCluster cluster = TestCluster.start(TestCluster.Options.defaults()
            .withServiceAddresses(ServiceAddresses.USUAL.from(RANGE.addresses().base(), RANGE.addresses().size())));
    private final String apiAddress = RefusedNetworkTest.service(cluster, "kubernetes", "ClusterIP", Ports.next())
            .getSpec().getClusterIP();

    @BeforeAll
    static void needsRoot() {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    }

    @Test
    void theFirstContainerBringsThePortsAndAHostProgramDoesNot() throws Exception {
        try (ServiceNetwork network = start(ClusterPorts.ON_DEMAND)) {
            awaitApiHost(network, HOST_PROGRAM, "127.0.0.1");
            assertPortsAreFree();

            network.expect(CONTAINER);
            await().ignoreExceptions().untilAsserted(() -> new Socket(apiAddress, 443).close());
            assertThatThrownBy(() -> listen(RANGE.nameServer(), 53).close()).isInstanceOf(BindException.class);
            awaitApiHost(network, CONTAINER, apiAddress);
        }
    }

    @Test
    void theFlagKeepsThePortsFree() throws Exception {
        try (ServiceNetwork network = start(ClusterPorts.NEVER)) {
            awaitApiHost(network, CONTAINER, "127.0.0.1");
            assertPortsAreFree();
        }
    }

    @Test
    void aPortThatAnotherProgramHadIsNotTakenDuringItsPause() throws Exception {
        try (ServiceNetwork network = start(ClusterPorts.ON_DEMAND)) {
            try (ServerSocket _ = listen(apiAddress, 443)) {
                network.expect(CONTAINER);
                await().until(() -> cluster.client().v1().events().inNamespace("default").list().getItems().stream()
                        .anyMatch(event -> event.getReason().equals("PortUnavailable")));
            }
            // Both changes reach the proxy in this order, and the first would make it try again.
            cluster.client().services().inNamespace("default").withName("kubernetes").edit(
                    service -> new ServiceBuilder(service).editMetadata().addToLabels("a", "b").endMetadata().build());
            String other = RefusedNetworkTest.service(cluster, "web", "ClusterIP", Ports.next()).getSpec()
                    .getClusterIP();
            await().ignoreExceptions().untilAsserted(() -> new Socket(other, 443).close());

            assertThatCode(() -> listen(apiAddress, 443).close()).doesNotThrowAnyException();
            awaitApiHost(network, CONTAINER, "127.0.0.1");
        }
    }

    private ServiceNetwork start(ClusterPorts ports) {
        return ServiceNetwork.start(cluster.client(), "here", RANGE, ports, InstantSource.system(), time);
    }

    private static void awaitApiHost(ServiceNetwork network, Pod pod, String host) {
        await().untilAsserted(() -> assertThat(network.variables(pod)).containsEntry("KUBERNETES_SERVICE_HOST", host));
    }

    private void assertPortsAreFree() {
        assertThatCode(() -> listen(apiAddress, 443).close()).doesNotThrowAnyException();
        assertThatCode(() -> listen(RANGE.nameServer(), 53).close()).doesNotThrowAnyException();
    }

    private static ServerSocket listen(String address, int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.ofLiteral(address));
    }
}
