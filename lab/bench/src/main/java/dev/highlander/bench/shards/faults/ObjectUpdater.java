package dev.highlander.bench.shards.faults;

import dev.highlander.bench.election.ElectionException;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The load generator, which continuously updates objects on its own thread. */
final class ObjectUpdater implements AutoCloseable {
    private final KubernetesClient client;
    private final Receiver receiver;
    private final ShardFaultOptions options;
    private final Thread thread;
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

    private ObjectUpdater(KubernetesClient client, Receiver receiver, ShardFaultOptions options) {
        this.client = client;
        this.receiver = receiver;
        this.options = options;
        this.thread = Thread.ofPlatform().name("changes").daemon().unstarted(this::run);
    }

    /** Creates the objects, and starts updating them. */
    static ObjectUpdater begin(KubernetesClient client, Receiver receiver, ShardFaultOptions options) {
        ObjectUpdater changes = new ObjectUpdater(client, receiver, options);
        for (int i = 0; i < options.objects(); i++) {
            changes.note(client.resource(map(i, 0)).create());
        }
        changes.thread.start();
        return changes;
    }

    private static ConfigMap map(int number, int round) {
        return new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName("key-" + number)
                .withLabels(Map.of("app", "keys")).endMetadata().withData(Map.of("round", Integer.toString(round)))
                .build();
    }

    private void note(ConfigMap now) {
        receiver.changed(now.getMetadata().getName(), Long.parseLong(now.getMetadata().getResourceVersion()));
    }

    private void run() {
        try {
            for (int i = 0; !Thread.currentThread().isInterrupted(); i++) {
                note(client.resource(map(i % options.objects(), 1 + i / options.objects())).update());
                Thread.sleep(Duration.ofSeconds(1).dividedBy(options.changes()));
            }
        } catch (InterruptedException _) {
            // close() interrupts the thread.
        } catch (RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                failure.set(e);
            }
        }
    }

    /** Throws if an update has failed. */
    void requireHealthy() throws ElectionException {
        RuntimeException found = failure.get();
        if (found != null) {
            throw new ElectionException("objects could not be changed: " + found.getMessage(), found);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
