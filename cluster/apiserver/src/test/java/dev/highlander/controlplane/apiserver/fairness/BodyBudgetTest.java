package dev.highlander.controlplane.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BodyBudgetTest {
    private static final int MEBIBYTE = 1 << 20;

    private final BodyBudget budget = new BodyBudget(6 * MEBIBYTE);

    @Test
    void rejectsBodyOverBudgetWhileSmallOnesPass() throws Exception {
        try (HttpServer server = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null,
                HttpLimits.defaults(), exchange -> {
                    int status;
                    try (BodyBudget.Share share = budget.share()) {
                        exchange.meterBody(share);
                        status = exchange.body(3 * MEBIBYTE).length > 0 ? 200 : 204;
                    } catch (StatusException e) {
                        status = e.status().code();
                    }
                    exchange.respond(status, Map.of(), new byte[0]);
                }); HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            try (BodyBudget.Share others = budget.share()) {
                others.growing(6 * MEBIBYTE);

                assertThat(post(client, server, MEBIBYTE)).isEqualTo(429);
                assertThat(post(client, server, 1000)).isEqualTo(200);
            }
            for (int i = 0; i < 4; i++) {
                assertThat(post(client, server, 3 * MEBIBYTE)).isEqualTo(200);
            }
        }
    }

    private static int post(HttpClient client, HttpServer server, int bytes) throws Exception {
        return client.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/"))
                .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[bytes])).build(),
                HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    @Test
    void aCompleteBodyWaitsForItsTurn() throws InterruptedException {
        Thread second = Thread.ofPlatform().unstarted(() -> {
            try (BodyBudget.Share share = budget.share()) {
                share.complete(100_000);
            }
        });
        try (BodyBudget.Share first = budget.share()) {
            first.complete(MEBIBYTE);
            second.start();

            await().atMost(Duration.ofSeconds(20)).until(() -> second.getState() == Thread.State.TIMED_WAITING);
        }
        assertThat(second.join(Duration.ofSeconds(20))).isTrue();
    }
}
