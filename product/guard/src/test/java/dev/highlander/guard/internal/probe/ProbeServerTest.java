package dev.highlander.guard.internal.probe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The end-to-end twins compare these requests with a real kubelet's, also over TLS and with a real HTTP/2 server. */
@Timeout(120)
class ProbeServerTest {
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    private final SystemTime time = new SystemTime("timer");
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Path socket;
    private ServerSocket program = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"));

    ProbeServerTest(@TempDir Path folder) throws IOException {
        this.socket = folder.resolve("probes");
        Future<?> _ = threads.submit(() -> {
            new ProbeServer(socket, () -> "1.34", time).serve();
            return null;
        });
    }

    @AfterEach
    void stop() throws IOException {
        program.close();
        threads.shutdownNow();
        threads.close();
        time.close();
    }

    @Test
    void aProbeSendsTheKubeletsHeaders() throws Exception {
        Future<List<String>> requests = respond(OK, OK);
        assertThat(ask("probe", "http", "ready?a=b c", "x-token: a:b")).isEqualTo("0");
        assertThat(ask("probe", "http", "", "host: example.com", "Accept: ", "User-Agent: mine")).isEqualTo("0");

        assertThat(requests.get()).containsExactly(
                "GET /ready?a=b%20c HTTP/1.1\r\nHost: 127.0.0.1:" + program.getLocalPort()
                        + "\r\nUser-Agent: kube-probe/1.34\r\nAccept: */*\r\nX-Token: a:b\r\nConnection: close\r\n\r\n",
                "GET / HTTP/1.1\r\nHost: example.com\r\nUser-Agent: mine\r\nConnection: close\r\n\r\n");
    }

    @Test
    void anIpv6AddressHasBracketsInTheHostHeader() throws Exception {
        InetAddress loopback = InetAddress.ofLiteral("::1");
        assumeTrue(NetworkInterface.getByInetAddress(loopback) != null, "needs IPv6");
        program.close();
        program = new ServerSocket(0, 8, loopback);
        Future<List<String>> requests = respond(OK);
        assertThat(send("probe", "60000", "::1", "http", "", port(), "/")).isEqualTo("0");
        assertThat(requests.get().getFirst()).contains("\r\nHost: [::1]:" + port() + "\r\n");
    }

    @Test
    void redirectsAreFollowedOnlyToTheSameHost() throws Exception {
        Future<List<String>> requests = respond("HTTP/1.1 302 Found\r\nLocation: /login\r\n\r\n",
                "HTTP/1.1 503 Busy\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nno\r\n0\r\n\r\n",
                "HTTP/1.1 302 Found\r\nLocation: http://localhost:" + port() + "/\r\n\r\n");
        assertThat(ask("probe", "http", "/")).startsWith("1").endsWith("statuscode: 503");
        assertThat(ask("probe", "http", "/")).isEqualTo("0");
        assertThat(requests.get().get(1)).startsWith("GET /login ");
    }

    @Test
    void anyResponseToAHookIsASuccess() throws Exception {
        Future<List<String>> requests = respond("HTTP/1.1 500 Oops\r\n\r\n");
        assertThat(ask("hook", "http", "/quit")).isEqualTo("0");
        assertThat(requests.get().getFirst()).contains("User-Agent: kube-lifecycle/1.34\r\n");
    }

    @Test
    void aProbeFailsIfTheServerStallsOrSendsAnInvalidResponse() throws Exception {
        Future<List<String>> _ = respond("+PONG\r\n");
        assertThat(ask("probe", "http", "/")).startsWith("1").endsWith("not HTTP/1");
        assertThat(send("probe", "50", "127.0.0.1", "http", "", port(), "/")).startsWith("1")
                .endsWith("no response within 50 ms");
        assertThat(send("probe")).isEqualTo("1the probe's request is incomplete");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"000007 00 00 00000001 00000000020801 | 0",
        "000007 00 00 00000001 00000000020802 | 1.*NOT_SERVING.*", "000005 00 00 00000001 0000000000 | 1.*UNKNOWN.*",
        "000000 04 01 00000000 | 1.*not know the service queue"})
    void aGrpcProbePassesOnlyIfTheServiceIsServing(String frame, String verdict) throws Exception {
        Future<String> request = threads.submit(() -> {
            try (Socket client = program.accept()) {
                // Settings, the frame, and trailers that end the stream.
                client.getOutputStream().write(HexFormat.of()
                        .parseHex(("000000 04 00 00000000" + frame + "000001 01 05 00000001 88").replace(" ", "")));
                return new String(client.getInputStream().readAllBytes(), ISO_8859_1);
            }
        });
        assertThat(ask("probe", "grpc", "queue")).matches(verdict);
        assertThat(request.get()).startsWith("PRI * HTTP/2.0").contains("/grpc.health.v1.Health/Check",
                "\0\0\0\0\7\n\5queue");
    }

    private Future<List<String>> respond(String... responses) {
        return threads.submit(() -> {
            List<String> requests = new ArrayList<>();
            for (String response : responses) {
                try (Socket client = program.accept()) {
                    InputStream in = client.getInputStream();
                    StringBuilder request = new StringBuilder();
                    while (request.indexOf("\r\n\r\n") < 0) {
                        request.append(new String(in.readNBytes(1), ISO_8859_1));
                    }
                    requests.add(request.toString());
                    client.getOutputStream().write(response.getBytes(UTF_8));
                }
            }
            return requests;
        });
    }

    private String ask(String role, String action, String... arguments) throws IOException {
        return send(role, "60000", "127.0.0.1", action, "", port(), String.join("\0", arguments));
    }

    private String send(String... words) throws IOException {
        try (SocketChannel agent = await().ignoreExceptions()
                .until(() -> SocketChannel.open(UnixDomainSocketAddress.of(socket)), SocketChannel::isConnected)) {
            agent.write(UTF_8.encode(String.join("\0", words) + "\0"));
            agent.shutdownOutput();
            return new String(Channels.newInputStream(agent).readAllBytes(), UTF_8);
        }
    }

    private String port() {
        return Integer.toString(program.getLocalPort());
    }
}
