package dev.highlander.controlplane.node.runtime.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Console;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.Execution;
import dev.highlander.controlplane.node.runtime.Image;
import dev.highlander.controlplane.node.runtime.ImageState;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.controlplane.node.runtime.Mount;
import dev.highlander.controlplane.node.runtime.Program;
import dev.highlander.controlplane.node.runtime.Rights;
import dev.highlander.controlplane.node.runtime.RunAs;
import dev.highlander.controlplane.node.runtime.RuntimeContract;
import dev.highlander.controlplane.node.runtime.Sharing;
import dev.highlander.io.FileTree;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.SystemMessages;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The contract, and what only images and an engine can do. */
@Timeout(120)
@Tag("long")
class DockerRuntimeTest extends RuntimeContract {
    private static @Nullable TestEngine engine;
    private static @Nullable Path directory;

    @BeforeAll
    static void startEngine() throws Exception {
        engine = TestEngine.start();
        directory = Files.createTempDirectory("docker-runtime");
    }

    @AfterAll
    static void stopEngine() throws Exception {
        if (engine != null) {
            engine.close();
        }
        if (directory != null) {
            FileTree.delete(directory);
        }
    }

    @Override
    protected ContainerRuntime open() {
        if (engine == null || directory == null) {
            throw new IllegalStateException("there is no engine");
        }
        try {
            return DockerRuntime.open(directory, engine.socket());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** PID 1 ignores signals for which it has no handler. */
    @Override
    protected Launch runsForEver(Attempt attempt) {
        return shell(attempt, "trap 'exit 143' TERM; while :; do sleep 0.05; done", Limits.NONE, List.of(),
                Console.NONE);
    }

    @Override
    protected Launch succeeds(Attempt attempt) {
        return shell(attempt, "true", Limits.NONE, List.of(), Console.NONE);
    }

    @Override
    protected Launch exitsWith42(Attempt attempt) {
        return shell(attempt, "exit 42", Limits.NONE, List.of(), Console.NONE);
    }

    private static Launch shell(Attempt attempt, String script, Limits limits, List<Mount> mounts, Console console) {
        return launch(attempt, List.of("sh", "-c", script), limits, mounts, console);
    }

    private static Launch launch(Attempt attempt, List<String> command, Limits limits, List<Mount> mounts,
            Console console) {
        return new Launch(attempt, 0, "web", Map.of(),
                new Program(Image.named(TestEngine.IMAGE), command, List.of(), Map.of("GREETING", "hello"),
                        Optional.of("/tmp")),
                mounts, RunAs.AGENT, Rights.USUAL, limits, Sharing.NOTHING, console);
    }

    private String log(LogOptions options) throws IOException {
        try (InputStream log = runtime.log(attempt(0), options).orElseThrow()) {
            return new String(log.readAllBytes(), UTF_8);
        }
    }

    @Test
    void aContainerHasItsVariablesVolumesAndDirectoryAndAnAddress() throws Exception {
        Path volume = Files.createDirectories(runtime.volumes(pod).resolve("data"));
        Files.writeString(volume.resolve("word"), "from outside");
        // One stream: the engine keeps no order between two.
        runtime.start(
                shell(attempt(0), "exec 2>&1; echo $GREETING; pwd; cat /data/word; echo; hostname; echo x > /data/y",
                        Limits.NONE,
                        List.of(new Mount("data", volume, "/data", true)), Console.NONE));
        ended();
        assertThat(log(LogOptions.ALL)).startsWith("hello\n/tmp\nfrom outside\nweb\n")
                .contains("Read-only file system");
        assertThat(runtime.address(pod)).isPresent();
    }

    @Test
    void logsHaveTheirOptions() throws Exception {
        runtime.start(shell(attempt(0), "echo one; echo two >&2; echo three", Limits.NONE, List.of(), Console.NONE));
        ended();
        assertThat(log(LogOptions.ALL.following())).contains("one\n", "two\n", "three\n");
        assertThat(log(LogOptions.ALL.lastLines(1))).hasLineCount(1);
        assertThat(log(LogOptions.ALL.firstBytes(2))).hasSize(2);
        assertThat(log(LogOptions.ALL.withTimestamps()).lines())
                .allMatch(line -> line.matches("20.*Z (one|two|three)"));
    }

    @Test
    void reportsOomKilled() throws Exception {
        runtime.start(shell(attempt(0), "dd if=/dev/zero of=/dev/null bs=200M", new Limits(32 << 20, 0, 0), List.of(),
                Console.NONE));
        assertThat(ended().reason()).isEqualTo("OOMKilled");
        assertThat(ended().exitCode()).isEqualTo(137);
    }

    @Test
    void aCommandThatIsNotThereIsAStartError() throws Exception {
        runtime.start(launch(attempt(0), List.of("no-such-program"), Limits.NONE, List.of(), Console.NONE));
        assertThat(ended().reason()).isEqualTo("StartError");
        assertThat(ended().exitCode()).isEqualTo(128);
        assertThat(ended().message()).contains("no-such-program");
    }

    @Test
    void aCommandRunsBesideIt() throws Exception {
        runtime.start(runsForEver(attempt(0)));
        try (Execution command = runtime.exec(attempt(0), List.of("sh", "-c", "cat; echo wrong >&2; exit 3"))) {
            command.input().write("words".getBytes(UTF_8));
            command.input().close();
            CompletableFuture<byte[]> error = CompletableFuture.supplyAsync(() -> all(command.error()));
            assertThat(all(command.output())).asString(UTF_8).isEqualTo("words");
            assertThat(error.join()).asString(UTF_8).isEqualTo("wrong\n");
            assertThat(command.await(Duration.ofSeconds(20))).isEqualTo(OptionalInt.of(3));
        }
        try (Execution missing = runtime.exec(attempt(0), List.of("no-such-program"))) {
            all(missing.output());
            assertThat(missing.await(Duration.ofSeconds(20)).orElseThrow()).isIn(126, 127);
        }
    }

    @Test
    void aCommandInATerminalSeesItsSizeAndEndsWithItsClient() throws Exception {
        runtime.start(runsForEver(attempt(0)));
        Execution command = runtime.exec(attempt(0),
                List.of("sh", "-c", "until stty size 2>/dev/null | grep '33 101'; do sleep 0.05; done; sleep 87123"),
                true);
        await().until(() -> {
            command.resize(101, 33);
            return true;
        });
        assertThat(command.output().readNBytes(6)).asString(UTF_8).isEqualTo("33 101");
        command.close();
        await().until(() -> ProcessHandle.allProcesses()
                .noneMatch(process -> process.info().commandLine().orElse("").contains("sleep 87123")));
    }

    @Test
    void closingAttachedInputClosesStdinOfMainProcess() throws Exception {
        Console once = new Console(true, true, false);
        runtime.start(shell(attempt(0), "cat; echo over", Limits.NONE, List.of(), once));
        try (Execution visit = runtime.attach(attempt(0), once)) {
            visit.input().write("spoken\n".getBytes(UTF_8));
            visit.input().close();
            assertThat(all(visit.output())).asString(UTF_8).isEqualTo("spoken\nover\n");
        }
        assertThat(ended().exitCode()).isZero();
    }

    @Test
    void aPortOnThePodsLoopbackIsReached() throws Exception {
        runtime.start(launch(attempt(0), List.of("httpd", "-f", "-p", "127.0.0.1:8080"), Limits.NONE, List.of(),
                Console.NONE));
        await().ignoreExceptions().untilAsserted(() -> {
            try (Socket socket = runtime.connect(pod, 8080)) {
                socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
                assertThat(socket.getInputStream().readNBytes(7)).asString(UTF_8).isEqualTo("HTTP/1.");
            }
        });
        assertThatThrownBy(() -> runtime.connect(pod, 8081)).hasMessageContaining(SystemMessages.connectionRefused());
    }

    @Test
    void nodeAgentRunsPodWithItsOwnAddress() throws Exception {
        try (TestCluster cluster = TestCluster.start(); SystemTime time = new SystemTime("docker-node")) {
            KubernetesClient client = cluster.client();
            client.resource(new ServiceAccountBuilder().withNewMetadata().withName("default").withNamespace("default")
                    .endMetadata().build()).create();
            NodeAgent agent = NodeAgent.start(client, runtime, NodeOptions.local("docker-node",
                    Objects.requireNonNull(directory), "v1.32.0"), InstantSource.system(), time);
            try {
                client.resource(new PodBuilder().withNewMetadata().withName("served").withNamespace("default")
                        .endMetadata().withNewSpec().withNodeName("docker-node").withAutomountServiceAccountToken(false)
                        .withTerminationGracePeriodSeconds(0L)
                        .addNewContainer().withName("main").withImage(TestEngine.IMAGE)
                        .withImagePullPolicy("IfNotPresent")
                        .withCommand("httpd", "-f", "-p", "8080", "-h", "/bin").withNewReadinessProbe()
                        .withPeriodSeconds(1).withNewHttpGet().withPath("/id").withNewPort(8080).endHttpGet()
                        .endReadinessProbe().endContainer()
                        .endSpec().build()).create();
                Pod ready = await().until(
                        () -> client.pods().inNamespace("default").withName("served").get(),
                        pod -> pod.getStatus().getConditions() != null && pod.getStatus().getConditions().stream()
                                .anyMatch(is -> is.getType().equals("Ready") && is.getStatus().equals("True")));
                assertThat(ready.getStatus().getPodIP()).startsWith("172.").isNotEqualTo(ready.getStatus().getHostIP());
                assertThat(ready.getStatus().getContainerStatuses().getFirst().getContainerID())
                        .startsWith("docker://");
                assertThat(client.nodes().withName("docker-node").require().getStatus().getImages())
                        .anySatisfy(image -> {
                            assertThat(image.getNames()).contains(TestEngine.IMAGE + ":latest");
                            assertThat(image.getSizeBytes()).isPositive();
                        });
                client.resource(ready).delete();
                await().until(
                        () -> client.pods().inNamespace("default").withName("served").get() == null);
            } finally {
                agent.close();
            }
        }
    }

    @Test
    void newAgentAdoptsRunningContainer() throws Exception {
        runtime.start(runsForEver(attempt(0)));
        runtime.close();
        runtime = open();
        assertThat(current()).isInstanceOf(ContainerState.Running.class);
        runtime.kill(attempt(0));
        assertThat(ended().exitCode()).isEqualTo(137);
    }

    @Test
    void followsPullPolicyAndReportsKubernetesReasons() throws Exception {
        assertThat(runtime.image(attempt(0), Image.named(TestEngine.IMAGE))).isInstanceOf(ImageState.Ready.class);
        assertThat(missing("Not An Image", Image.Policy.IF_NOT_PRESENT)).isEqualTo("InvalidImageName");
        assertThat(missing("not-there", Image.Policy.NEVER)).isEqualTo("ErrImageNeverPull");
        // Nothing listens there.
        String image = "127.0.0.1:1/none";
        assertThat(runtime.image(attempt(0), new Image(image, Image.Policy.ALWAYS, List.of())))
                .isEqualTo(new ImageState.Underway(true));
        await().untilAsserted(
                () -> assertThat(missing(image, Image.Policy.ALWAYS)).isEqualTo("ErrImagePull"));
        assertThat(missing(image, Image.Policy.ALWAYS)).isEqualTo("ImagePullBackOff");
    }

    private String missing(String image, Image.Policy policy) throws IOException {
        return runtime.image(attempt(0), new Image(image, policy, List.of())) instanceof ImageState.Missing missing
                ? missing.reason()
                : "";
    }

    @Test
    void containerRunsAsConfiguredUserAndGroup() throws Exception {
        Launch launch = shell(attempt(0), "id -u; id -g", Limits.NONE, List.of(), Console.NONE);
        runtime.start(new Launch(launch.attempt(), 0, "web", Map.of(), launch.program(), List.of(),
                new RunAs(OptionalLong.of(1234), OptionalLong.of(2345), List.of(), true), Rights.USUAL, Limits.NONE,
                Sharing.NOTHING, Console.NONE));
        ended();
        assertThat(log(LogOptions.ALL)).isEqualTo("1234\n2345\n");
    }

    private static byte[] all(InputStream stream) {
        try {
            return stream.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
