package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStoreConfig;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.testsupport.server.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class FirstConnectionTest {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration LOGIN_DELAY = REQUEST_TIMEOUT.multipliedBy(2).plusSeconds(1);
    private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);

    @Test
    void theFirstRequestToRedisOutlastsAClosedAndASlowConnection() throws IOException {
        int port = RedisServer.shared().port();
        try (SystemTime time = new SystemTime("test");
                ServerSocket relay = listen();
                LeaseStore store = RedisLeaseStore
                        .open(RedisLeaseStoreConfig.builder("redis://127.0.0.1:" + relay.getLocalPort())
                                .commandTimeout(REQUEST_TIMEOUT).connectTimeout(CONNECT_TIMEOUT).build(), time)) {
            assertFirstRequestSucceeds(store, relay, port);
        }
    }

    @Test
    void theFirstRequestToPostgresOutlastsAClosedAndASlowConnection() throws IOException {
        PostgresServer server = PostgresServer.shared();
        try (SystemTime time = new SystemTime("test"); ServerSocket relay = listen()) {
            String url = "postgres://postgres@127.0.0.1:" + relay.getLocalPort() + "/" + server.emptyDatabase()
                    + "?sslmode=disable";
            try (LeaseStore store = PostgresLeaseStore.open(PostgresLeaseStoreConfig.builder(url)
                    .responseTimeout(REQUEST_TIMEOUT).connectTimeout(CONNECT_TIMEOUT).build(), time)) {
                assertFirstRequestSucceeds(store, relay, server.port());
            }
        }
    }

    private static ServerSocket listen() throws IOException {
        ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        relay.setSoTimeout((int) CONNECT_TIMEOUT.toMillis());
        return relay;
    }

    /** Closes the store's first connection, and leaves the second unanswered for longer than a request may take. */
    private static void assertFirstRequestSucceeds(LeaseStore store, ServerSocket relay, int port) throws IOException {
        CompletableFuture<Lease> request = store.read(LeaseName.of("first")).toCompletableFuture();
        relay.accept().close();
        // These timeouts belong to the drivers' sockets, which accept no injected clock.
        await().during(LOGIN_DELAY).untilAsserted(() -> assertThat(request).isNotDone());

        Thread.ofVirtual().start(() -> forward(relay, port));
        assertThat(request).succeedsWithin(CONNECT_TIMEOUT);
    }

    private static void forward(ServerSocket relay, int port) {
        try {
            while (true) {
                Socket client = relay.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                Thread.ofVirtual().start(() -> copy(client, server));
                Thread.ofVirtual().start(() -> copy(server, client));
            }
        } catch (IOException _) {
            // The test has closed the relay.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has closed its connection.
        }
    }
}
