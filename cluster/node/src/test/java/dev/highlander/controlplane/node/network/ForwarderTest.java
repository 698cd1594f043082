package dev.highlander.controlplane.node.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.node.network.Frontend.Backend;
import dev.highlander.controlplane.node.network.Frontend.Listen;
import dev.highlander.controlplane.node.network.Frontend.Protocol;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testsupport.Ports;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ForwarderTest {
    private static final String HERE = "127.0.0.1";

    private final ManualTime time = new ManualTime();
    private final Backends backends = new Backends(time);

    @Test
    void eachDirectionEndsByItself() throws Exception {
        try (ServerSocket pod = new ServerSocket(0, 5, InetAddress.ofLiteral(HERE));
                Forwarder _ = open(Ports.next(), List.of(pod.getLocalPort()))) {
            Thread.startVirtualThread(() -> answerWhenAllHasCome(pod));
            try (Socket client = new Socket(InetAddress.ofLiteral(HERE), port)) {
                client.getOutputStream().write("question".getBytes(StandardCharsets.US_ASCII));
                client.shutdownOutput();
                assertThat(new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                        .isEqualTo("answer to question");
            }
        }
    }

    @Test
    void aPodThatDoesNotAnswerIsPassedOver() throws Exception {
        int silent = Ports.next();
        try (ServerSocket pod = new ServerSocket(0, 5, InetAddress.ofLiteral(HERE));
                Forwarder _ = open(Ports.next(), List.of(silent, pod.getLocalPort()))) {
            for (int i = 0; i < 3; i++) {
                Thread.startVirtualThread(() -> answerWhenAllHasCome(pod));
                try (Socket client = new Socket(InetAddress.ofLiteral(HERE), port)) {
                    client.shutdownOutput();
                    assertThat(client.getInputStream().readAllBytes()).isNotEmpty();
                }
            }
        }
    }

    @Test
    void whenNobodyAnswersTheClientIsRefused() throws Exception {
        try (Forwarder _ = open(Ports.next(), List.of(Ports.next()));
                Socket client = new Socket(InetAddress.ofLiteral(HERE), port)) {
            assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void closeFreesThePort(Protocol protocol) throws Exception {
        Listen listen = new Listen(protocol, "127.0.72.1", 7272); // below the ephemeral port range
        for (int i = 0; i < 100; i++) {
            try (Forwarder _ = Forwarder.open(listen, backends)) {
                assertThatThrownBy(() -> Forwarder.open(listen, backends)).isInstanceOf(BindException.class);
            }
            assertThatNoException().isThrownBy(() -> Forwarder.open(listen, backends).close());
        }
    }

    @Test
    void datagramsFindTheirWayBack() throws Exception {
        try (DatagramSocket pod = new DatagramSocket(new InetSocketAddress(InetAddress.ofLiteral(HERE), 0));
                DatagramSocket client = new DatagramSocket(new InetSocketAddress(InetAddress.ofLiteral(HERE), 0))) {
            port = Ports.next();
            backends.set(List.of(new Backend(HERE, pod.getLocalPort())), Duration.ZERO);
            try (Forwarder _ = Forwarder.open(new Listen(Protocol.UDP, HERE, port), backends)) {
                client.send(new DatagramPacket(new byte[]{1, 2}, 2,
                        new InetSocketAddress(InetAddress.ofLiteral(HERE), port)));
                DatagramPacket received = new DatagramPacket(new byte[10], 10);
                pod.receive(received);
                pod.send(new DatagramPacket(new byte[]{3}, 1, received.getSocketAddress()));
                DatagramPacket answer = new DatagramPacket(new byte[10], 10);
                client.receive(answer);
                assertThat(answer.getLength()).isEqualTo(1);
                assertThat(answer.getPort()).isEqualTo(port);
            }
        }
    }

    @Test
    void aClientIsLedToTheSamePodAsLongAsItsServiceWantsThat() throws Exception {
        InetAddress client = InetAddress.ofLiteral("10.0.0.9");
        List<Backend> all = List.of(new Backend(HERE, 1), new Backend(HERE, 2), new Backend(HERE, 3));
        backends.set(all, Duration.ofMinutes(1));
        Backend first = backends.choose(client).getFirst();
        backends.led(client, first);
        for (int i = 0; i < 5; i++) {
            assertThat(backends.choose(client).getFirst()).isEqualTo(first);
        }
        time.advance(Duration.ofMinutes(1));
        assertThat(List.of(backends.choose(client).getFirst(), backends.choose(client).getFirst()))
                .doesNotHaveDuplicates();
        backends.set(all, Duration.ZERO);
        assertThat(List.of(backends.choose(client).getFirst(), backends.choose(client).getFirst(),
                backends.choose(client).getFirst())).containsExactlyInAnyOrderElementsOf(all);
    }

    private int port;

    private Forwarder open(int at, List<Integer> pods) throws IOException {
        port = at;
        backends.set(pods.stream().map(one -> new Backend(HERE, one)).toList(), Duration.ZERO);
        return Forwarder.open(new Listen(Protocol.TCP, HERE, at), backends);
    }

    private static void answerWhenAllHasCome(ServerSocket pod) {
        try (Socket socket = pod.accept()) {
            byte[] question = socket.getInputStream().readAllBytes();
            socket.getOutputStream().write("answer to ".getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(question);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
