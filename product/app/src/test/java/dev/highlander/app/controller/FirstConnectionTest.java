package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class FirstConnectionTest {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration LOGIN_DELAY = REQUEST_TIMEOUT.multipliedBy(2).plusSeconds(1);
    private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);

    @Test
    void theFirstRequestToRedisOutlastsAClosedAndASlowConnection() throws IOException {
        try (SystemTime time = new SystemTime("test");
                ServerSocket relay = relayTo(RedisServer.shared().port());
                LeaseStore store = RedisLeaseStore
                        .open(RedisLeaseStoreConfig.builder("redis://127.0.0.1:" + relay.getLocalPort())
                                .commandTimeout(REQUEST_TIMEOUT).connectTimeout(CONNECT_TIMEOUT).build(), time)) {
            assertThat(store.read(LeaseName.of("first"))).succeedsWithin(CONNECT_TIMEOUT);
        }
    }

    @Test
    void theFirstRequestToPostgresOutlastsAClosedAndASlowConnection() throws IOException {
        PostgresServer server = PostgresServer.shared();
        try (SystemTime time = new SystemTime("test"); ServerSocket relay = relayTo(server.port())) {
            String url = "postgres://postgres@127.0.0.1:" + relay.getLocalPort() + "/" + server.emptyDatabase()
                    + "?sslmode=disable";
            try (LeaseStore store = PostgresLeaseStore.open(PostgresLeaseStoreConfig.builder(url)
                    .responseTimeout(REQUEST_TIMEOUT).connectTimeout(CONNECT_TIMEOUT).build(), time)) {
                assertThat(store.read(LeaseName.of("first"))).succeedsWithin(CONNECT_TIMEOUT);
            }
        }
    }

    /** Closes its first connection, and delays the second. */
    private static ServerSocket relayTo(int port) throws IOException {
        ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(() -> {
            try {
                relay.accept().close();
                Thread.sleep(LOGIN_DELAY);
                while (true) {
                    Socket client = relay.accept();
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                    Thread.ofVirtual().start(() -> copy(client, server));
                    Thread.ofVirtual().start(() -> copy(server, client));
                }
            } catch (IOException | InterruptedException _) {
                // The test has closed the relay.
            }
        });
        return relay;
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has closed its connection.
        }
    }
}
