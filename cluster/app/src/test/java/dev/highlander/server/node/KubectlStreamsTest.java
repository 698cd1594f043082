package dev.highlander.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.testsupport.ProcessResult;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams with the host's kubectl. The boolean parameter selects WebSockets or SPDY, which older versions use. */
@Timeout(180)
@Tag("long")
class KubectlStreamsTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // set before the tests
    static Path directory;

    @SuppressWarnings("NullAway.Init") // set before the tests
    static NodeFixture world;

    @SuppressWarnings("NullAway.Init") // set before the tests
    static Kubectl kubectl;

    @BeforeAll
    static void start() throws Exception {
        Kubectl.assume();
        world = new NodeFixture(directory);
        kubectl = new Kubectl(world.cluster.kubeconfig(), directory);
        world.run("web", NodeFixture.container("echo one; echo two; while true; do sleep 1; done"));
    }

    @AfterAll
    static void close() throws Exception {
        if (world != null) {
            world.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void execCarriesInputOutputsAndExitCode(boolean webSockets) throws Exception {
        Kubectl.Result result = kubectl.with(webSockets).run("some words", "exec", "-i", "web", "--", "sh", "-c",
                "cat; echo; echo wrong >&2; exit 5");
        assertThat(result.output()).isEqualTo("some words\n");
        assertThat(result.error()).contains("wrong\n").contains("command terminated with exit code 5");
        assertThat(result.code()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void execGivesATerminal(boolean webSockets) throws Exception {
        Kubectl.Result result = kubectl.with(webSockets).inTerminal("exec -it web -- sh", """
                until stty size | grep '24 81'; do sleep 0.1; done
                test -t 0 && echo it is
                exit 9
                """);
        assertThat(result.output()).contains("24 81").contains("it is");
        assertThat(result.code()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPortIsForwarded(boolean webSockets) throws Exception {
        byte[] content = new byte[1_000_000];
        new Random(3).nextBytes(content);
        try (ServerSocket service = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> serve(service, content));
            Process forward = kubectl.with(webSockets).start("port-forward", "pod/web", ":" + service.getLocalPort());
            try (BufferedReader words = new BufferedReader(new InputStreamReader(forward.getInputStream(), UTF_8))) {
                Matcher port = Pattern.compile("127.0.0.1:(\\d+) ->").matcher(words.readLine());
                assertThat(port.find()).isTrue();
                for (int i = 0; i < 3; i++) {
                    try (Socket client = new Socket(InetAddress.getLoopbackAddress(),
                            Integer.parseInt(port.group(1)))) {
                        client.getOutputStream().write('?');
                        assertThat(client.getInputStream().readAllBytes()).isEqualTo(content);
                    }
                }
            } finally {
                forward.destroy();
            }
        }
    }

    private static void serve(ServerSocket service, byte[] content) {
        while (!service.isClosed()) {
            try (Socket visitor = service.accept()) {
                if (visitor.getInputStream().read() == '?') {
                    visitor.getOutputStream().write(content);
                }
            } catch (IOException e) {
                return;
            }
        }
    }

    @Test
    void cpCopiesFoldersInAndOut() throws Exception {
        Path folder = Files.createDirectories(directory.resolve("folder/deep"));
        byte[] content = new byte[2_000_000];
        new Random(5).nextBytes(content);
        Files.write(folder.resolve("file"), content);
        Path inside = directory.resolve("copied");
        assertThat(kubectl.run("", "cp", directory.resolve("folder").toString(), "web:" + inside).code()).isZero();
        assertThat(Files.readAllBytes(inside.resolve("deep/file"))).isEqualTo(content);
        Path back = directory.resolve("back");
        assertThat(kubectl.run("", "cp", "web:" + inside, back.toString()).code()).isZero();
        assertThat(Files.readAllBytes(back.resolve("deep/file"))).isEqualTo(content);
    }

    @Test
    void logsComeInAllOptions() throws Exception {
        assertThat(kubectl.run("", "logs", "web").output()).isEqualTo("one\ntwo\n");
        assertThat(kubectl.run("", "logs", "web", "--tail=1").output()).isEqualTo("two\n");
        assertThat(kubectl.run("", "logs", "web", "--limit-bytes=5").output()).isEqualTo("one\nt");
        assertThat(kubectl.run("", "logs", "web", "--timestamps").output()).matches("(?s)20..-.*Z one\n20.*Z two\n");
        assertThat(kubectl.run("", "logs", "web", "-c", "main", "--since=1h", "--prefix").output())
                .isEqualTo("[pod/web/main] one\n[pod/web/main] two\n");
        assertThat(kubectl.run("", "logs", "web", "--previous").error())
                .contains("previous terminated container \"main\" in pod \"web\" not found");
    }

    @Test
    void runForwardsStdinAndExitCode() throws Exception {
        String overrides = "{\"spec\":{\"nodeName\":\"" + NodeFixture.NODE + "\"}}";
        Kubectl.Result result = kubectl.run("to be read\n", "run", "once", "--image=none", "-i", "--rm", "--quiet",
                "--restart=Never", "--overrides=" + overrides, "--command", "--", "sh", "-c",
                "read -r line; echo \"read: $line\"; cat; exit 4");
        assertThat(result.output()).contains("read: to be read\n");
        assertThat(result.code()).isEqualTo(4);
    }

    @Test
    void aContainerThatIsNotThereIsNamed() throws Exception {
        Kubectl.Result result = kubectl.run("", "exec", "web", "-c", "other", "--", "true");
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.error()).contains("container other is not valid for pod web");
    }

    @Test
    void attachStreamsContainerOutput() throws Exception {
        world.run("ticks",
                new ContainerBuilder(NodeFixture.container("while sleep 0.1; do printf tick; done")).build());
        Process attach = kubectl.start("attach", "ticks");
        try {
            assertThat(attach.getInputStream().readNBytes(8)).asString(UTF_8).isEqualTo("ticktick");
        } finally {
            attach.destroy();
        }
    }

    @Test
    void debugOpensATerminalBesideAContainer() throws Exception {
        // Without root it sees the target among all processes of the machine.
        Kubectl.Result result = kubectl.inTerminal("debug -it web --image=none --target=main -- sh", """
                cat /proc/$([ $(id -u) = 0 ] && echo 1 || echo '[0-9]*')/cmdline | tr '\\0' ' '
                exit
                """);
        assertThat(result.output()).contains("/containers/main/0/init");
    }

    @Test
    void aRunningContainerMayUseMoreByResize() throws Exception {
        world.run("grows", new ContainerBuilder(NodeFixture.container("sleep 1000")).withNewResources()
                .addToLimits("memory", new Quantity("64Mi")).addToRequests("memory", new Quantity("32Mi"))
                .endResources()
                .build());
        String limit = "p=$(grep -E ':memory:|^0::/.+highlander' /proc/self/cgroup | head -1 | cut -d: -f3); "
                + "cat /sys/fs/cgroup/memory$p/memory.limit_in_bytes /sys/fs/cgroup$p/memory.max 2>/dev/null";
        Assumptions.assumeTrue(
                kubectl.run("", "exec", "grows", "--", "sh", "-c", limit).output().equals("67108864\n"),
                "this machine does not limit memory");
        Kubectl.Result result = kubectl.run("", "patch", "pod", "grows", "--subresource=resize", "--patch",
                "{\"spec\":{\"containers\":[{\"name\":\"main\",\"resources\":{\"limits\":{\"memory\":\"96Mi\"}}}]}}");
        assertThat(result.error()).isEmpty();
        await().untilAsserted(() -> assertThat(
                kubectl.run("", "exec", "grows", "--", "sh", "-c", limit).output()).isEqualTo("100663296\n"));
        assertThat(kubectl.run("", "patch", "pod", "grows", "--subresource=resize", "--patch",
                "{\"spec\":{\"containers\":[{\"name\":\"main\",\"resources\":{\"requests\":{\"memory\":\"96Mi\",\"cpu\":\"1\"},"
                        + "\"limits\":{\"cpu\":\"1\"}}}]}}")
                .error()).contains("Pod QOS Class may not change");
    }

    @Test
    void podsAndServicesAnswerThroughTheApiServer() throws Exception {
        HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        site.createContext("/", exchange -> {
            byte[] answer = (exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization")).getBytes(UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        site.start();
        try {
            int port = site.getAddress().getPort();
            String pods = "/api/v1/namespaces/default/pods/web:" + port + "/proxy/";
            assertThat(kubectl.run("", "get", "--raw", pods + "a/b?c=d").output()).isEqualTo("GET /a/b?c=d null");
            assertThat(kubectl.run("", "get", "--raw", "/api/v1/nodes/" + NodeFixture.NODE + ":" + port + "/proxy/x")
                    .output())
                    .isEqualTo("GET /x null");
            world.client.resource(new ServiceBuilder().withNewMetadata().withName("site").withNamespace("default")
                    .endMetadata().withNewSpec().addToSelector("app", "web").addNewPort().withName("http").withPort(80)
                    .withNewTargetPort(port).endPort().endSpec().build()).create();
            String services = "/api/v1/namespaces/default/services/site:http/proxy/";
            assertThat(kubectl.run("", "get", "--raw", services).error()).contains("no endpoints available");
            assertThat(kubectl.run("", "label", "pod", "web", "app=web").code()).isZero();
            assertThat(kubectl.run("", "get", "--raw", services).output()).isEqualTo("GET / null");
        } finally {
            site.stop(0);
        }
    }

    @Test
    void kubectlProxyServesTheApi() throws Exception {
        Process proxy = kubectl.start("proxy", "--port=0");
        try (BufferedReader words = new BufferedReader(new InputStreamReader(proxy.getInputStream(), UTF_8))) {
            String address = words.readLine().replaceAll(".*127", "127");
            assertThat(ProcessResult.of("curl", "-sS",
                    "http://" + address + "/api/v1/namespaces/default/pods/web").output()).contains("\"name\":\"web\"");
        } finally {
            proxy.destroy();
        }
    }
}
