package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.fairness.FlowLimits;
import dev.highlander.controlplane.apiserver.http.Exchange.Peer;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A flooding client is throttled without affecting other clients. */
class FairnessTest {
    private final ManualTime time = new ManualTime();
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    private final ApiServer server = ApiServer.over(store, ApiServerOptions.defaults(time)
            .withLimits(new FlowLimits(0.5, 3, 10, 10, Duration.ZERO)));

    @AfterEach
    void close() {
        server.close();
        store.close();
    }

    private RecordedExchange ask(String user, String address, String path, String... groups) throws IOException {
        RecordedExchange exchange = new RecordedExchange("GET", path, Map.of("Accept", "application/json"), new byte[0],
                new Peer(address, null, new TrustedUser(user, List.of(groups))), -1);
        server.handler().handle(exchange);
        return exchange;
    }

    @Test
    void aStormIsAnsweredWith429AndWhenToComeBack() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertThat(ask("storm", "10.0.0.1", "/api").status()).isEqualTo(200);
        }
        RecordedExchange refused = ask("storm", "10.0.0.1", "/api");
        assertThat(refused.status()).isEqualTo(429);
        assertThat(refused.answerHeader("Retry-After")).isEqualTo("2");
        var status = Json.readObject(refused.answerBytes());
        assertThat(status.path("reason").asText()).isEqualTo("TooManyRequests");
        assertThat(status.path("details").path("retryAfterSeconds").asInt()).isEqualTo(2);

        assertThat(ask("calm", "10.0.0.1", "/api").status()).isEqualTo(200);
        assertThat(ask("storm", "10.0.0.2", "/api").status()).isEqualTo(200);
        time.pass(Duration.ofSeconds(2));
        assertThat(ask("storm", "10.0.0.1", "/api").status()).isEqualTo(200);
        assertThat(ask("storm", "10.0.0.1", "/api").status()).isEqualTo(429);
    }

    @Test
    void neverThrottlesHealthAdminOrLeaseRequests() throws Exception {
        for (int i = 0; i < 20; i++) {
            assertThat(ask("probe", "10.0.0.1", "/livez").status()).isEqualTo(200);
            assertThat(ask("admin", "10.0.0.1", "/api", "system:masters").status()).isEqualTo(200);
            // The request is forbidden, but not throttled.
            assertThat(ask("operator", "10.0.0.1",
                    "/apis/coordination.k8s.io/v1/namespaces/default/leases/leader").status()).isEqualTo(403);
        }
    }
}
