package dev.highlander.controlplane.apiserver.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.apiserver.http.Duplex;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.http.TestPki;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.LogRequest;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.NoSuchLogException;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.NotRunningException;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Session;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Target;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Wanted;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A remote node, reached over mutual TLS, behaves like an in-process one. */
@Tag("integration")
class RemoteNodesTest {
    private static final Target WEB = new Target("default", "web", "main");
    private static final Target ENDED = new Target("default", "ended", "main");
    private static final Wanted ALL_STREAMS = new Wanted(true, true, true, false);
    private static final Wanted WITHOUT_STDIN = new Wanted(false, true, true, false);
    private static final Wanted WITHOUT_STDERR = new Wanted(true, true, false, false);
    private static final long UNLIMITED = -1;

    private final EchoingNode node = new EchoingNode();
    private TestPki pki;
    private HttpServer door;
    private RemoteNodes nodes;

    @BeforeEach
    void open() throws Exception {
        pki = new TestPki();
        door = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), pki.tls(),
                HttpLimits.defaults().withCloseTime(Duration.ofSeconds(1)),
                new NodeDoor("node-a", node, user -> user.name().equals("kube-apiserver")));
        nodes = nodesAs("kube-apiserver");
    }

    private RemoteNodes nodesAs(String user) throws Exception {
        return new RemoteNodes(name -> name.equals("node-a")
                ? Optional.of(URI.create("https://localhost:" + door.port()))
                : Optional.empty(), pki.client(pki.authority.client(user, List.of())));
    }

    @AfterEach
    void close() {
        nodes.close();
        door.close();
    }

    @Test
    void aNodeThatIsDownIsReportedWithItsAddress() throws Exception {
        String message = "cannot reach the node at localhost:" + door.port();
        URI address = URI.create("https://localhost:" + door.port());
        door.close();
        try (RemoteNodes down = new RemoteNodes(_ -> Optional.of(address),
                pki.client(pki.authority.client("kube-apiserver", List.of())))) {
            assertThatThrownBy(() -> down.usage("node-a")).hasMessageStartingWith(message)
                    .hasMessageNotContaining("null");
            assertThatThrownBy(() -> down.connect("node-a", "default", "web", 80)).hasMessageStartingWith(message);
        }
    }

    @Test
    void execForwardsStreamsResizeAndExitCode() throws Exception {
        // The node echoes stdin in upper case, reports a resize on stderr, and exits with the command's first word.
        try (Session session = nodes.exec("node-a", WEB, List.of("42", "a b&c"), ALL_STREAMS)) {
            assertThat(session.await(Duration.ZERO)).isEmpty();
            session.resize(80, 24);
            session.input().write("words".getBytes(UTF_8));
            assertThat(session.output().readNBytes(5)).asString(UTF_8).isEqualTo("WORDS");
            session.input().close();
            assertThat(session.error().readAllBytes()).asString(UTF_8).isEqualTo("80x24 over");
            assertThat(session.await(Duration.ofSeconds(30))).contains(42);
        }
    }

    @Test
    void aSignalReturnsThePidOrTheNodesRefusal() throws Exception {
        long pidFromEchoingNode = "WINCH".length();
        assertThat(nodes.signal("node-a", WEB, "WINCH")).isEqualTo(pidFromEchoingNode);
        assertThatThrownBy(() -> nodes.signal("node-a", ENDED, "HUP"))
                .isInstanceOf(NotRunningException.class).hasMessage("its command is not running");
    }

    @Test
    void aSessionThatIsClosedEndsItsCommand() throws Exception {
        Session session = nodes.attach("node-a", WEB, WITHOUT_STDERR);
        session.close();
        assertThat(node.abandoned.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void portForwardSupportsHalfClose() throws Exception {
        byte[] much = "x".repeat(300_000).getBytes(UTF_8);
        try (Duplex connection = nodes.connect("node-a", "default", "web", 8080)) {
            connection.output().write(much);
            connection.output().close();
            assertThat(connection.input().readAllBytes()).hasSize(much.length);
        }
    }

    @Test
    void logsComeWithTheirOptions() throws Exception {
        Instant since = Instant.parse("2026-01-02T03:04:05Z");
        try (InputStream log = nodes.log("node-a", lastLines(7, since))) {
            assertThat(log.readAllBytes()).asString(UTF_8).isEqualTo("node-a 7 " + since);
        }
    }

    @Test
    void returnsContainerUsageAsTheNodeReportsIt() throws Exception {
        assertThat(nodes.usage("node-a")).isEqualTo(node.usage("node-a"));
    }

    @Test
    void passesOnTheNodesErrorMessages() {
        assertThatThrownBy(() -> nodes.exec("node-a", ENDED, List.of("0"), WITHOUT_STDIN))
                .isInstanceOf(NotRunningException.class)
                .hasMessage("container \"main\" is not running");
        assertThatThrownBy(() -> nodes.log("node-a", previousLog()))
                .isInstanceOf(NoSuchLogException.class).hasMessageContaining("previous terminated container");
        assertThatThrownBy(() -> nodes.connect("node-b", "default", "web", 80)).isInstanceOf(IOException.class)
                .hasMessageContaining("no address is known for node node-b");
    }

    @Test
    void onlyTheApiServerMayComeIn() throws Exception {
        try (RemoteNodes others = nodesAs("system:node:node-b")) {
            assertThatThrownBy(() -> others.exec("node-a", WEB, List.of("0"), WITHOUT_STDIN))
                    .isInstanceOf(IOException.class).hasMessageContaining("system:node:node-b may not use this node");
        }
    }

    private static LogRequest lastLines(long lines, Instant since) {
        return new LogRequest(WEB.namespace(), WEB.pod(), WEB.container(), /* follow= */ false, /* previous= */ false,
                /* timestamps= */ false, since, null, lines, UNLIMITED);
    }

    private static LogRequest previousLog() {
        return new LogRequest(WEB.namespace(), WEB.pod(), WEB.container(), /* follow= */ false, /* previous= */ true,
                /* timestamps= */ false, null, null, UNLIMITED, UNLIMITED);
    }
}
