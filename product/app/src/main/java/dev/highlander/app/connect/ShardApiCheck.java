package dev.highlander.app.connect;

import dev.highlander.resources.shard.ShardConfig;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Optional;

/** Checks in the background that this process can list ShardConfigs. A standby manager would not notice otherwise. */
public final class ShardApiCheck implements HealthPort.Check, AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final KubernetesClient client;
    private final Thread thread = Thread.ofVirtual().name("shard-api-check").unstarted(this::run);
    private volatile Optional<String> problem = Optional.of("the API server has not responded yet");

    private ShardApiCheck(KubernetesClient client) {
        this.client = client;
    }

    /** Starts checking. The caller closes the client. */
    public static ShardApiCheck start(KubernetesClient client) {
        ShardApiCheck check = new ShardApiCheck(client);
        check.thread.start();
        return check;
    }

    private void run() {
        try {
            while (true) {
                problem = ask();
                Thread.sleep(INTERVAL);
            }
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private Optional<String> ask() {
        try {
            var _ = client.resources(ShardConfig.class).inAnyNamespace()
                    .list(new ListOptionsBuilder().withLimit(1L).build());
            return Optional.empty();
        } catch (KubernetesClientException e) {
            // Anybody may read the reason, so it names no account or address.
            return Optional.of("cannot list ShardConfigs: "
                    + (e.getCode() > 0 ? "the API server responds " + e.getCode() : "no response from the API server"));
        }
    }

    @Override
    public Optional<String> problem() {
        return problem;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
