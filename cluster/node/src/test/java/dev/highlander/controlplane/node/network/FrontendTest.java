package dev.highlander.controlplane.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.network.Frontend.Backend;
import dev.highlander.controlplane.node.network.Frontend.Listen;
import dev.highlander.controlplane.node.network.Frontend.Protocol;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrontendTest {
    @Test
    void eachPortLeadsToThePortOfItsNameAndNodePortsStayOnLoopback() {
        Service service = new ServiceBuilder().withNewSpec().withClusterIP("10.96.1.2").withType("NodePort")
                .addNewPort().withName("web").withPort(80).withNodePort(30080).endPort()
                .addNewPort().withName("dns").withPort(53).withProtocol("UDP").endPort().endSpec().build();
        EndpointSlice slice = new EndpointSliceBuilder().withAddressType("IPv4")
                .addNewPort().withName("web").withPort(8080).withProtocol("TCP").endPort()
                .addNewPort().withName("dns").withPort(5353).withProtocol("UDP").endPort()
                .addNewEndpoint().withAddresses("127.0.0.1").endEndpoint().build();
        assertThat(Frontend.of(service, List.of(slice), "n")).containsExactly(
                new Frontend(new Listen(Protocol.TCP, "10.96.1.2", 80), List.of(new Backend("127.0.0.1", 8080)),
                        Duration.ZERO),
                new Frontend(new Listen(Protocol.TCP, "127.0.0.1", 30080), List.of(new Backend("127.0.0.1", 8080)),
                        Duration.ZERO),
                new Frontend(new Listen(Protocol.UDP, "10.96.1.2", 53), List.of(new Backend("127.0.0.1", 5353)),
                        Duration.ZERO));
    }

    @Test
    void podsThatEndServeOnlyWhenNoOtherIsReady() {
        Service service = new ServiceBuilder().withNewSpec().withClusterIP("10.96.1.2").addNewPort().withPort(80)
                .endPort().endSpec().build();
        EndpointSlice ending = slice("10.0.0.1", false, true, true);
        EndpointSlice broken = slice("10.0.0.2", false, false, false);
        assertThat(Frontend.of(service, List.of(ending, broken), "n").getFirst().backends())
                .containsExactly(new Backend("10.0.0.1", 8080));
        assertThat(Frontend.of(service, List.of(ending, broken, slice("10.0.0.3", true, true, false)), "n").getFirst()
                .backends()).containsExactly(new Backend("10.0.0.3", 8080));
    }

    private static EndpointSlice slice(String address, boolean ready, boolean serving, boolean terminating) {
        return new EndpointSliceBuilder().withAddressType("IPv4").addNewPort().withName("").withPort(8080).endPort()
                .addNewEndpoint().withAddresses(address).withNewConditions().withReady(ready).withServing(serving)
                .withTerminating(terminating).endConditions().endEndpoint().build();
    }
}
