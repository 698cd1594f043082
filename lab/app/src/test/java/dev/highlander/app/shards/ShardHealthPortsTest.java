package dev.highlander.app.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.Main;
import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.server.Ports;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.sharding.worker.Processor;
import dev.highlander.sharding.worker.Task;
import dev.highlander.testkit.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a manager and a worker serve with {@code --health-port}. */
@Tag("long")
public class ShardHealthPortsTest {
    private static final Duration BOUND = Duration.ofMinutes(2);

    /** Unhealthy until it has processed an object. */
    public static final class ColdCache implements Processor {
        private volatile boolean warm;

        @Override
        public void process(Task task) {
            warm = true;
        }

        @Override
        public Optional<String> healthProblem() {
            return warm ? Optional.empty() : Optional.of("the cache is cold");
        }
    }

    @Test
    void theManagerServesMetricsAndTheWorkerItsProcessorsHealth(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = TestCluster.start()) {
            CustomResources.definitions().forEach(definition -> cluster.client().resource(definition).create());
            cluster.client().resource("""
                    apiVersion: shard.io/v1
                    kind: ShardConfig
                    metadata: {name: keys, namespace: default}
                    spec:
                      workers: {managed: false}
                      sharded: [{apiVersion: v1, kind: Secret}]
                      processor: {java: {type: '%s'}}
                    """.formatted(ColdCache.class.getName())).create();
            int manager = Ports.free();
            int worker = Ports.free();
            try (Child _ = start(cluster, folder, manager, "manager");
                    Child _ = start(cluster, folder, worker, "worker", "--config", "keys")) {
                awaitResponse(worker, "/readyz", "503 the cache is cold");
                awaitResponse(worker, "/healthz", "200 ok");
                awaitResponse(manager, "/metrics", "shard_controller_load_average{");

                cluster.client().resource("apiVersion: v1\nkind: Secret\nmetadata: {name: one, namespace: default}")
                        .create();

                awaitResponse(worker, "/readyz", "200 ok");
            }
        }
    }

    private static Child start(TestCluster cluster, Path folder, int port, String... command) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addFirst("shards");
        arguments.addAll(List.of("--health-port=" + port, "--kubeconfig=" + cluster.kubeconfig()));
        return Child.start(command[0], Child.jvm(List.of(), Main.class, arguments), folder.resolve(command[0]));
    }

    private static void awaitResponse(int port, String path, String expected) {
        try (HttpClient client = HttpClient.newHttpClient()) {
            await().atMost(BOUND).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
                HttpResponse<String> response = client.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
                        HttpResponse.BodyHandlers.ofString());
                assertThat(response.statusCode() + " " + response.body()).contains(expected);
            });
        }
    }
}
