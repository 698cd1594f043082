package dev.highlander.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EphemeralContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.dsl.ExecWatch;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** fabric8's client, unchanged, over TLS. */
@Timeout(120)
@Tag("long")
class ClientStreamsTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // set before the tests
    static Path directory;

    @SuppressWarnings("NullAway.Init") // set before the tests
    static NodeFixture world;

    @BeforeAll
    static void start() throws Exception {
        world = new NodeFixture(directory);
        world.run("web", NodeFixture.container("echo begun; while true; do sleep 1; done"));
    }

    @AfterAll
    static void close() throws Exception {
        world.close();
    }

    private static PodResource pod(String name) {
        return world.client.pods().inNamespace("default").withName(name);
    }

    @Test
    void aCommandHasItsOutputsAndItsExitCode() throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ByteArrayOutputStream error = new ByteArrayOutputStream();
        try (ExecWatch command = pod("web").writingOutput(output).writingError(error)
                .exec("sh", "-c", "echo out; echo err >&2; exit 3")) {
            assertThat(command.exitCode().get(60, TimeUnit.SECONDS)).isEqualTo(3);
        }
        assertThat(output.toString(UTF_8)).isEqualTo("out\n");
        assertThat(error.toString(UTF_8)).isEqualTo("err\n");
    }

    @Test
    void execDistinguishesMissingFromNonExecutableCommand() throws Exception {
        ByteArrayOutputStream error = new ByteArrayOutputStream();
        try (ExecWatch missing = pod("web").writingError(error).exec("no-such-program")) {
            assertThat(missing.exitCode().get(60, TimeUnit.SECONDS)).isEqualTo(127);
        }
        assertThat(error.toString(UTF_8)).contains("\"no-such-program\": executable file not found in $PATH");
        try (ExecWatch folder = pod("web").redirectingError().exec("/etc")) {
            assertThat(folder.exitCode().get(60, TimeUnit.SECONDS)).isEqualTo(126);
        }
    }

    @Test
    void aCommandInATerminalSeesItsSizeAndEchoesWhatIsTyped() throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (ExecWatch shell = pod("web").redirectingInput().writingOutput(output).withTTY().exec("sh")) {
            shell.resize(101, 33);
            shell.getInput().write("until stty size | grep '33 101'; do sleep 0.05; done; exit 7\r".getBytes(UTF_8));
            shell.getInput().flush();
            assertThat(shell.exitCode().get(60, TimeUnit.SECONDS)).isEqualTo(7);
        }
        assertThat(output.toString(UTF_8)).contains("until stty size").contains("33 101\r\n");
    }

    @Test
    void uploadsAndDownloadsLargeFile() throws Exception {
        byte[] content = new byte[3_000_000];
        new Random(7).nextBytes(content);
        Path file = Files.write(directory.resolve("content"), content);
        Path inside = directory.resolve("inside/copy");
        assertThat(pod("web").file(inside.toString()).upload(file)).isTrue();
        assertThat(Files.readAllBytes(inside)).isEqualTo(content);
        Path back = directory.resolve("back");
        assertThat(pod("web").file(inside.toString()).copy(back)).isTrue();
        assertThat(Files.readAllBytes(back)).isEqualTo(content);
    }

    @Test
    void aCommandReadsTheInputOfAClientThatHasLeft() throws Exception {
        Path copy = directory.resolve("late");
        try (ExecWatch command = pod("web").redirectingInput().exec("sh", "-c", "sleep 0.3; cat >" + copy)) {
            command.getInput().write("all of it".getBytes(UTF_8));
            command.getInput().flush();
        }
        await().until(() -> Files.exists(copy) && Files.readString(copy).equals("all of it"));
    }

    @Test
    void aPortOfAPodIsReachedOverAConnection() throws Exception {
        try (ServerSocket service = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                LocalPortForward forward = pod("web").portForward(service.getLocalPort())) {
            Thread.ofVirtual().start(() -> {
                try (Socket visitor = service.accept()) {
                    byte[] asked = visitor.getInputStream().readNBytes(5);
                    visitor.getOutputStream().write(new String(asked, UTF_8).toUpperCase(Locale.ROOT)
                            .getBytes(UTF_8));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            try (Socket client = new Socket(forward.getLocalAddress(), forward.getLocalPort())) {
                client.getOutputStream().write("hello".getBytes(UTF_8));
                assertThat(client.getInputStream().readNBytes(5)).asString(UTF_8).isEqualTo("HELLO");
            }
        }
    }

    @Test
    void attachWritesToAndReadsFromMainProcess() throws Exception {
        world.run("talk",
                new ContainerBuilder(NodeFixture.container("while read -r line; do echo \"heard $line\"; done"))
                        .withStdin(true).build());
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (ExecWatch visit = pod("talk").redirectingInput().writingOutput(output).attach()) {
            visit.getInput().write("this\n".getBytes(UTF_8));
            visit.getInput().flush();
            await().until(() -> output.toString(UTF_8).contains("heard this\n"));
        }
        // The container keeps running, and can be attached to again.
        ByteArrayOutputStream more = new ByteArrayOutputStream();
        try (ExecWatch visit = pod("talk").redirectingInput().writingOutput(more).attach()) {
            visit.getInput().write("that\n".getBytes(UTF_8));
            visit.getInput().flush();
            await().until(() -> more.toString(UTF_8).equals("heard that\n"));
        }
        assertThat(pod("talk").getLog()).isEqualTo("heard this\nheard that\n");
    }

    @Test
    void endsExecCommandWhenClientDisconnects() throws Exception {
        ExecWatch command = pod("web").redirectingOutput().exec("sleep", "98712");
        await().until(() -> runs("98712"));
        command.close();
        await().until(() -> !runs("98712"));
    }

    private static boolean runs(String argument) {
        return ProcessHandle.allProcesses()
                .anyMatch(process -> process.info().commandLine().orElse("").contains("sleep " + argument));
    }

    @Test
    void aFollowedLogComesAsItIsWritten() throws Exception {
        try (var watch = pod("web").tailingLines(1).watchLog(); InputStream log = watch.getOutput()) {
            assertThat(log.readNBytes(6)).asString(UTF_8).isEqualTo("begun\n");
        }
    }

    @Test
    void aContainerIsAddedToLookIntoARunningPod() throws Exception {
        world.run("observed", NodeFixture.container("sleep 4711"));
        pod("observed").ephemeralContainers().edit(pod -> new PodBuilder(pod).editSpec()
                .addToEphemeralContainers(new EphemeralContainerBuilder().withName("look").withImage("none")
                        .withTargetContainerName("main").withCommand("sh", "-c", "cat /proc/*/cmdline | tr '\\0' ' '")
                        .build())
                .endSpec().build());
        Pod after = world.awaitPod("observed", pod -> pod.getStatus().getEphemeralContainerStatuses() != null
                && pod.getStatus().getEphemeralContainerStatuses().stream()
                        .anyMatch(status -> status.getState().getTerminated() != null));
        assertThat(after.getStatus().getPhase()).isEqualTo("Running");
        assertThat(after.getStatus().getEphemeralContainerStatuses().getFirst().getState().getTerminated()
                .getExitCode()).isZero();
        assertThat(pod("observed").inContainer("look").getLog()).contains("sleep 4711");
    }
}
