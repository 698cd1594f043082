package dev.highlander.app.shards;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.sharding.health.Health;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.Shard;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.prometheus.metrics.exporter.httpserver.HTTPServer;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardMetricsTest {
    @Test
    void theManagersActionsAreExportedUnderThePublishedMetricNames() throws Exception {
        PrometheusRegistry registry = new PrometheusRegistry();
        ShardMetrics metrics = new ShardMetrics(registry);
        metrics.scaled("default", "demo", 2, 4, "Load");
        metrics.moved(ManagerListener.Step.TRANSFER, Duration.ofMillis(30));
        try (HTTPServer server = ShardManagerCommand.serveMetrics(0, registry);
                HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getPort() + "/metrics")).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(answer.body()).contains(
                    "shard_controller_scaling_operations_total{direction=\"up\",reason=\"load\"} 1.0",
                    "shard_controller_migration_duration_seconds_count{phase=\"transfer\"} 1");
        }
    }

    @Test
    void eachDecisionIsALineWithItsEpoch() {
        List<String> lines = new ArrayList<>();
        new AuditLog("manager-1", () -> Instant.EPOCH, lines::add)
                .decided(new ManagerListener.Decision("default", "demo", "demo-0", 1_000_005, "gets 8 slots"));
        assertThat(lines).containsExactly("{\"time\":\"1970-01-01T00:00:00Z\",\"manager\":\"manager-1\","
                + "\"config\":\"default/demo\",\"shard\":\"demo-0\",\"epoch\":1000005,\"decision\":\"gets 8 slots\"}");
    }

    @Test
    void undoneWorkIsCountedBeyondTheSample() {
        PrometheusRegistry registry = new PrometheusRegistry();
        ShardInstanceStatus status = new KubernetesSerialization().unmarshal("""
                deadLetterCount: 50
                oldestWaiting: {key: Node/a, since: "1970-01-01T00:00:10Z"}
                """, ShardInstanceStatus.class);
        ShardInstanceSpec spec = new ShardInstanceSpec("a", "demo", 1, "me", null, List.of(HashRange.ALL), List.of(),
                List.of());
        new ShardMetrics(registry, () -> Instant.ofEpochSecond(70)).seen("default", "demo",
                List.of(new Shard(spec, status, Health.ALIVE, false, Set.of())));
        Map.of("dead_letters", 50.0, "oldest_waiting_seconds", 60.0, "worker_cannot_read", 0.0).forEach((name,
                value) -> assertThat(((GaugeSnapshot) registry.scrape(("shard_controller_" + name)::equals).get(0))
                        .getDataPoints().getFirst().getValue()).as(name).isEqualTo(value));
    }
}
