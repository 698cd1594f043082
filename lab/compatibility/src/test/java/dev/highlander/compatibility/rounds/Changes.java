package dev.highlander.compatibility.rounds;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** The load generator, which updates objects round-robin at a constant rate. */
final class Changes implements AutoCloseable {
    private final KubernetesClient client;
    private final String namespace;
    private final int objects;
    private final Witness witness;
    private final InstantSource clock;
    private final Thread thread;
    private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicLong round;

    /**
     * Creates the objects, without updating them yet.
     *
     * @param objects the number of objects
     * @param rate updates per second, once {@linkplain #start started}
     * @param witness records each update
     */
    Changes(KubernetesClient client, String namespace, int objects, int rate, Witness witness,
            InstantSource clock) {
        this.client = client;
        this.namespace = namespace;
        this.objects = objects;
        this.witness = witness;
        this.clock = clock;
        // Start above any round number that an earlier run left in these objects.
        this.round = new AtomicLong(clock.millis() * 1000);
        this.thread = Thread.ofPlatform().name("changes").daemon().unstarted(() -> run(rate));
        for (int i = 0; i < objects; i++) {
            ConfigMap map = new ConfigMapBuilder().withNewMetadata().withName(name(i)).withNamespace(namespace)
                    .withLabels(Map.of(Rounds.LABEL, Rounds.VALUE)).endMetadata().withData(Map.of(Rounds.ROUND, "0"))
                    .build();
            client.resource(map).createOr(_ -> null);
        }
    }

    private static String name(long number) {
        return "object-" + number;
    }

    /** Starts the updates. */
    void start() {
        thread.start();
    }

    /** Updates every object once, as fast as possible. */
    void all() {
        List<Future<?>> changes = new ArrayList<>();
        for (int i = 0; i < objects; i++) {
            changes.add(one());
        }
        for (Future<?> change : changes) {
            try {
                change.get();
            } catch (ExecutionException e) {
                throw new IllegalStateException("an object could not be changed", e.getCause());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sends one update asynchronously (open loop), so that a slow server gets the same rate as a fast one. */
    private Future<?> one() {
        long next = round.incrementAndGet();
        String name = name(next % objects);
        return writers.submit(() -> {
            client.configMaps().inNamespace(namespace).withName(name).patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"data\":{\"" + Rounds.ROUND + "\":\"" + next + "\"}}");
            witness.changed(new Witness.Change(name, next, clock.millis()));
        });
    }

    private void run(int rate) {
        long begin = clock.millis();
        try {
            for (long done = 0; true; done++) {
                Thread.sleep(Duration.ofMillis(Math.max(0, begin + done * 1000 / rate - clock.millis())));
                Future<?> _ = one();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the updates, and waits for those in flight. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        writers.close();
    }
}
