package dev.highlander.reconcile.informer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("integration")
class HttpListWatchTest {
    @Test
    @Timeout(60)
    void aSilentWatchOverHttp1IsCutAndTheNextAsksForAShortOne() throws Exception {
        List<String> queries = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            queries.add(exchange.getRequestURI().getQuery());
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
            if (queries.size() > 1) {
                exchange.close();
            }
        });
        server.start();
        try (KubernetesClient client = new KubernetesClientBuilder().withConfig(new ConfigBuilder()
                .withAutoConfigure(false).withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort()).build())
                .build()) {
            var source = new HttpListWatch<>(client, ResourceQuery.of(ConfigMap.class), ConfigMap.class, Omissions.NONE,
                    3);
            List<ListWatch.Change<ConfigMap>> changes = new ArrayList<>();

            source.watch("7", changes::add);
            source.watch("7", changes::add);

            assertThat(changes).isEmpty();
            assertThat(queries).hasSize(2).last().asString().endsWith("resourceVersion=7&timeoutSeconds=3");
        } finally {
            server.stop(0);
        }
    }
}
