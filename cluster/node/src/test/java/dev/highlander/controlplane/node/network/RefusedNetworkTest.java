package dev.highlander.controlplane.node.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.node.internal.ClusterPorts;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host on which addresses cannot be added, as is usual without root. */
@Tag("integration")
class RefusedNetworkTest {
    private static final Duration BOUND = Duration.ofSeconds(60);
    private static final String NODE = "here";

    @Test
    void theNodeSaysWhyNodePortsAnswerAndTheApiServerIsFoundAllTheSame(@TempDir Path directory) throws Exception {
        Path ip = Files.writeString(directory.resolve("ip"),
                "#!/bin/sh\necho 'RTNETLINK answers: Operation not permitted' >&2\nexit 2\n");
        Files.setPosixFilePermissions(ip, PosixFilePermissions.fromString("rwx------"));
        try (SystemTime time = new SystemTime("refused-network");
                TestCluster cluster = TestCluster.start();
                ServerSocket pod = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"))) {
            var client = cluster.client();
            client.resource(new NodeBuilder().withNewMetadata().withName(NODE).endMetadata().build()).create();
            service(cluster, "kubernetes", "ClusterIP", 6443);
            Service open = service(cluster, "web", "NodePort", pod.getLocalPort());
            try (ServiceNetwork network = ServiceNetwork.start(client, NODE, ServiceRange.USUAL, List.of(ip),
                    ClusterPorts.AT_START,
                    InstantSource.system(),
                    time)) {
                await().atMost(BOUND).untilAsserted(() -> assertThat(client.nodes().withName(NODE).get().getStatus()
                        .getConditions()).singleElement().satisfies(condition -> {
                            assertThat(condition.getType()).isEqualTo(ReachabilityCondition.TYPE);
                            assertThat(condition.getStatus()).isEqualTo("False");
                            assertThat(condition.getMessage()).contains("needs root with the capability NET_ADMIN");
                        }));
                Pod any = new PodBuilder().withNewMetadata().withNamespace("default").withName("p").endMetadata()
                        .withNewSpec().endSpec().build();
                assertThat(network.variables(any)).containsEntry("KUBERNETES_SERVICE_HOST", "127.0.0.1")
                        .containsEntry("KUBERNETES_SERVICE_PORT", "6443");
                assertThat(network.names(any, directory)).isEmpty();
                int port = open.getSpec().getPorts().getFirst().getNodePort();
                await().atMost(BOUND).ignoreExceptions().until(() -> {
                    new Socket(InetAddress.ofLiteral("127.0.0.1"), port).close();
                    return true;
                });
            }
        }
    }

    @Test
    void theWarningWaitsForAServiceOfAUser() throws Exception {
        AtomicInteger warnings = new AtomicInteger();
        Set<NamespacedName> seen = ConcurrentHashMap.newKeySet();
        try (TestCluster cluster = TestCluster.start(); Informers informers = new Informers()) {
            ServiceView view = new ServiceView(cluster.client(), informers);
            view.onFirstUserService(warnings::incrementAndGet);
            view.follow(seen::add);
            service(cluster, "kubernetes", "ClusterIP", 6443);
            await().atMost(BOUND).until(() -> view.service(ServiceView.API) != null && seen.contains(ServiceView.API));
            assertThat(warnings).hasValue(0);

            service(cluster, "web", "ClusterIP", 80);
            service(cluster, "shop", "ClusterIP", 80);
            await().atMost(BOUND).until(() -> view.service("default", "shop") != null);
            await().atMost(BOUND).untilAsserted(() -> assertThat(warnings).hasValue(1));
        }
    }

    static Service service(TestCluster cluster, String name, String type, int target) {
        cluster.client().resource(new EndpointSliceBuilder().withNewMetadata().withNamespace("default").withName(name)
                .addToLabels("kubernetes.io/service-name", name).endMetadata().withAddressType("IPv4")
                .addNewPort().withName("").withProtocol("TCP").withPort(target).endPort()
                .addNewEndpoint().withAddresses("127.0.0.1").withNodeName(NODE).endEndpoint().build()).create();
        return cluster.client().resource(new ServiceBuilder().withNewMetadata().withNamespace("default").withName(name)
                .endMetadata().withNewSpec().withType(type).addNewPort().withPort(443).endPort().endSpec().build())
                .create();
    }
}
