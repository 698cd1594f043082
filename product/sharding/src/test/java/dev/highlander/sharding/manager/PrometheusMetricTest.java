package dev.highlander.sharding.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.shard.ShardConfigSpec.Metric;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class PrometheusMetricTest {
    @Test
    void aMetricIsQueriedInTheBackground() throws Exception {
        AtomicReference<String> asked = new AtomicReference<>("");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            asked.set(exchange.getRequestURI().getQuery());
            byte[] answer = """
                    {"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[1435781451.781,"42.5"]}]}}
                    """
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        server.start();
        try (SystemTime time = new SystemTime("test-time")) {
            PrometheusMetric metric = new PrometheusMetric(time);
            Optional<Metric> wanted = Optional
                    .of(new Metric("http://127.0.0.1:" + server.getAddress().getPort() + "/", "sum(queue)", 10));
            assertThat(metric.read(wanted)).as("nobody waits for it").isEmpty();
            await().until(() -> metric.read(wanted).isPresent());
            assertThat(metric.read(wanted)).hasValue(42.5);
            assertThat(asked.get()).isEqualTo("query=sum(queue)");
            assertThat(metric.read(Optional.empty())).isEmpty();
        } finally {
            server.stop(0);
        }
    }
}
