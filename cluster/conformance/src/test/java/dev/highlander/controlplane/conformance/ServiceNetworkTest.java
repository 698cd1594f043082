package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.controlplane.controllers.defaults.ApiServiceController;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.controlplane.node.network.ServiceNetwork;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.controlplane.node.runtime.process.ProcessRuntime;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.SystemMessages;
import dev.highlander.testsupport.Tools;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pods that are real processes reach each other through services: API server, controllers, a node and its service network together. */
@Tag("long")
class ServiceNetworkTest {
    private static final String NODE = "here";
    private static final String LEFT_BEHIND = "10.98.255.200";
    /** Routes are machine-wide, so this range must differ from those of other running clusters. */
    private static final ServiceRange RANGE = ServiceRange.parse("10.98.0.0/16");
    private static final TestCluster.Options CLUSTER = TestCluster.Options.defaults()
            .withServiceAddresses(ServiceAddresses.USUAL.from(RANGE.addresses().base(), RANGE.addresses().size()));

    private static SystemTime time;
    private static TestCluster api;
    private static Controllers controllers;
    private static ProcessRuntime runtime;
    private static ServiceNetwork network;
    private static NodeAgent agent;
    private static KubernetesClient client;
    private static Path scratch;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Tools.require("curl");
        // Simulate a stale route left by a killed process.
        ChildProcesses
                .start(new ProcessBuilder("ip", "route", "replace", "local", LEFT_BEHIND, "dev", "lo", "proto", "72"))
                .waitFor();
        time = new SystemTime("service-network-test");
        api = TestCluster.start(CLUSTER);
        client = api.client();
        controllers = Controllers.start(client, Controllers.Options.DEFAULT.withRootCa("pem")
                .withApiServer(
                        new ApiServiceController.Place(NODE, "127.0.0.1", api.url().getPort(), RANGE.apiServer())),
                time,
                InstantSource.system());
        runtime = ProcessRuntime.open(directory, InstantSource.system());
        network = ServiceNetwork.start(client, NODE, RANGE, InstantSource.system(), time);
        agent = NodeAgent.start(client, runtime, NodeOptions.local(NODE, directory, "v1.32.0").with(network),
                InstantSource.system(), time);
        eventuallyIgnoringExceptions(() -> assertThat(reachability().getStatus()).isNotEmpty());
        assumeTrue(reachability().getStatus().equals("True"), () -> reachability().getMessage());

        scratch = directory.resolve("scratch");
        int port = Ports.next();
        Files.writeString(directory.resolve("hello"), "hello");
        pod("web",
                List.of(Path.of(System.getProperty("java.home"), "bin/jwebserver").toString(), "-b", "127.0.0.1", "-p",
                        Integer.toString(port), "-d", directory.toString()),
                "app", "web");
        service("web", "NodePort", port);
        eventuallyIgnoringExceptions(
                () -> assertThat(client.endpoints().inNamespace("default").withName("web").get().getSubsets())
                        .isNotEmpty());
        // A container without a probe is ready as soon as it runs, which is before the server in it listens.
        eventuallyIgnoringExceptions(() -> new Socket(InetAddress.ofLiteral("127.0.0.1"), port).close());
    }

    @AfterAll
    static void stop() throws Exception {
        if (agent != null) {
            agent.drain(Duration.ofSeconds(10));
            String address = client.services().inNamespace("kube-system").withName("kube-dns").get() == null
                    ? ""
                    : client.services().inNamespace("kube-system").withName("kube-dns").get().getSpec().getClusterIP();
            network.close();
            runtime.close();
            controllers.close();
            api.close();
            time.close();
            assertThat(routes()).doesNotContain("local " + address + " ");
        }
    }

    @Test
    void aPodReachesAnotherByTheNamesAndVariablesOfItsService() throws Exception {
        String script = "for host in web web.default web.default.svc.cluster.local $WEB_SERVICE_HOST; do "
                + "curl -s --retry 20 --retry-connrefused --retry-delay 1 http://$host/hello; echo \" from $host\"; done";
        pod("client", List.of("sh", "-c", script), "app", "client");
        Service web = client.services().inNamespace("default").withName("web").get();
        eventuallyIgnoringExceptions(() -> assertThat(log("client")).isEqualTo("""
                hello from web
                hello from web.default
                hello from web.default.svc.cluster.local
                hello from %s
                """.formatted(web.getSpec().getClusterIP())));
        // The host can reach the node port, and its DNS configuration is unchanged.
        int nodePort = web.getSpec().getPorts().getFirst().getNodePort();
        try (InputStream page = URI.create("http://127.0.0.1:" + nodePort + "/hello").toURL().openStream()) {
            assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8)).isEqualTo("hello");
        }
        assertThat(Files.readString(Path.of("/etc/resolv.conf"))).doesNotContain("cluster.local");
    }

    @Test
    void aPodReachesTheApiServerAsEveryClientLibraryDoes() throws Exception {
        pod("api", List.of("sh", "-c", "curl -sk --retry 20 --retry-connrefused --retry-delay 1 "
                + "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/version"), "app", "api");
        eventuallyIgnoringExceptions(() -> assertThat(log("api")).contains("gitVersion"));
    }

    @Test
    void removesRoutesOfKilledProcessAndKeepsLiveOnes() throws Exception {
        assertThat(routes()).doesNotContain(LEFT_BEHIND);
        String names = client.services().inNamespace("kube-system").withName("kube-dns").get().getSpec().getClusterIP();
        // Start and stop a second cluster.
        try (TestCluster other = TestCluster.start(CLUSTER);
                ServiceNetwork second = ServiceNetwork.start(other.client(), NODE, RANGE,
                        InstantSource.system(), time)) {
            Pod any = new PodBuilder().withNewMetadata().withNamespace("default").withName("p").endMetadata()
                    .withNewSpec().endSpec().build();
            eventuallyIgnoringExceptions(() -> assertThat(second.names(any, scratch)).isNotEmpty());
            assertThat(routes()).contains("local " + names + " ");
        }
        assertThat(routes()).contains("local " + names + " ");
    }

    @Test
    void aServiceWithoutPodsRefusesAtOnce() throws Exception {
        Service nobody = service("nobody", "ClusterIP", 1);
        String address = nobody.getSpec().getClusterIP();
        eventuallyIgnoringExceptions(() -> assertThat(routes()).contains("local " + address + " "));
        assertThatThrownBy(() -> new Socket(address, 80).close())
                .isInstanceOf(ConnectException.class).hasMessageContaining(SystemMessages.connectionRefused());
        client.services().inNamespace("default").withName("nobody").delete();
        eventuallyIgnoringExceptions(() -> assertThat(routes()).doesNotContain("local " + address + " "));
    }

    private static NodeCondition reachability() {
        return client.nodes().withName(NODE).get().getStatus().getConditions().stream()
                .filter(condition -> condition.getType().equals("highlander.plexobject.io/ServicesReachable"))
                .findFirst()
                .orElseThrow();
    }

    private static Service service(String name, String type, int target) {
        return client.services().inNamespace("default").resource(new ServiceBuilder().withNewMetadata().withName(name)
                .endMetadata().withNewSpec().withType(type).addToSelector("app", name).addNewPort().withPort(80)
                .withNewTargetPort(target).endPort().endSpec().build()).create();
    }

    private static void pod(String name, List<String> command, String label, String value) {
        client.pods().inNamespace("default").resource(new PodBuilder().withNewMetadata().withName(name)
                .addToLabels(label, value).endMetadata().withNewSpec().withNodeName(NODE).withRestartPolicy("Never")
                .withTerminationGracePeriodSeconds(1L).withAutomountServiceAccountToken(false).addNewContainer()
                .withName("main").withImage("none").withCommand(command).endContainer().endSpec().build()).create();
    }

    private static String log(String pod) throws Exception {
        try (InputStream log = agent.logs().open("default", pod, null, LogOptions.ALL)) {
            return new String(log.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String routes() throws IOException {
        Process ip = ChildProcesses.start(new ProcessBuilder("ip", "-4", "route", "show", "table", "local"));
        return new String(ip.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
