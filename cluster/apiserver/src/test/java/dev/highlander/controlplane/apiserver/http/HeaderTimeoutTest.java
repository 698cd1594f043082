package dev.highlander.controlplane.apiserver.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sweeps a real server's connections at chosen times. The timeout is too long for the server's own sweeps to matter. */
class HeaderTimeoutTest {
    private static final Duration LIMIT = Duration.ofHours(1);

    private HttpServer server;
    private RawClient client;
    private HeaderTimeout timeout;
    private long bytesSent;

    @BeforeEach
    void connect() throws IOException {
        server = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null,
                HttpLimits.defaults().withHeadTime(LIMIT),
                exchange -> exchange.respond(200, Map.of(), "done".getBytes(StandardCharsets.UTF_8)));
        client = new RawClient(server.port());
        timeout = new HeaderTimeout(server.listener(), LIMIT);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void moreBytesOfTheSameHeadersDoNotExtendTheTimeout() throws IOException {
        send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        assertResponse();
        awaitIdle();

        send("GET / HTTP/1.1\r\n");
        timeout.sweep(0);
        timeout.sweep(LIMIT.toNanos() - 1);
        send("Host: a\r\n");
        timeout.sweep(LIMIT.toNanos());

        assertThat(client.untilClosed()).doesNotContain("done");
    }

    @Test
    void theTimeoutStartsAgainWithEachRequest() throws IOException {
        for (int request = 0; request < 3; request++) {
            send("GET / HTTP/1.1\r\n");
            timeout.sweep(request * LIMIT.toNanos());
            send("Host: a\r\n\r\n");
            assertResponse();
            awaitIdle();
        }
    }

    @Test
    void aBodyThatArrivesAfterItsResponseDoesNotStartTheTimeout() throws IOException {
        send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\n");
        assertResponse();
        send("abc");
        awaitIdle();

        timeout.sweep(0);
        timeout.sweep(LIMIT.toNanos());

        send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        assertResponse();
    }

    /** Returns once the server has read the text. */
    private void send(String text) throws IOException {
        client.send(text);
        bytesSent += text.length();
        await().untilAsserted(
                () -> assertThat(server.listener().getConnectedEndPoints()).as("bytes read by open connections")
                        .map(end -> end.getConnection() == null ? 0 : end.getConnection().getBytesIn())
                        .containsExactly(bytesSent));
    }

    private void assertResponse() throws IOException {
        assertThat(client.until("done")).startsWith("HTTP/1.1 200");
    }

    private void awaitIdle() {
        await().until(() -> server.inProgress() == 0);
    }
}
