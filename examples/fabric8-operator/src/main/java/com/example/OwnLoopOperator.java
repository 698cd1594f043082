package com.example;

import dev.highlander.operator.Keys;
import dev.highlander.operator.Replica;
import dev.highlander.operator.Shards;
import dev.highlander.sharding.worker.Permit;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** An operator that keeps its own informer, queue and loop, and asks before each reconciliation. */
public class OwnLoopOperator implements Keys, ResourceEventHandler<ConfigMap> {
    private final Shards shards = new Shards(Replica.of("own-loop"));
    private final SharedIndexInformer<ConfigMap> informer = shards.client().configMaps().runnableInformer(0);
    private final BlockingQueue<String> queue = new LinkedBlockingQueue<>();

    public static void main(String[] arguments) throws InterruptedException {
        new OwnLoopOperator().run();
    }

    void run() throws InterruptedException {
        informer.addEventHandler(this).run();
        shards.assignment().follow(this); // told of the objects that come to this replica
        shards.join(1); // once the informer is filled; one reconciliation at a time
        Runtime.getRuntime().addShutdownHook(new Thread(shards::close));
        while (true) {
            String key = queue.take();
            ConfigMap map = informer.getStore().getByKey(key);
            try {
                if (map != null) {
                    reconcile(map);
                }
            } catch (KubernetesClientException e) {
                System.err.println("retrying " + key + ": " + e.getMessage());
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> queue.add(key));
            }
        }
    }

    private void reconcile(ConfigMap map) {
        Optional<Permit> permit = shards.assignment().tryAcquire(map);
        if (permit.isEmpty()) {
            return; // it is another replica's
        }
        boolean success = false;
        try {
            Greetings.reconcile(map, shards.client());
            success = true;
        } finally {
            shards.assignment().release(permit.get(), success);
        }
    }

    @Override
    public Stream<ConfigMap> all() {
        return informer.getStore().list().stream();
    }

    @Override
    public void gained(Predicate<HasMetadata> gained) {
        all().filter(gained).forEach(this::onAdd);
    }

    @Override
    public void onAdd(ConfigMap map) {
        queue.add(Cache.metaNamespaceKeyFunc(map));
    }

    @Override
    public void onUpdate(ConfigMap before, ConfigMap map) {
        onAdd(map);
    }

    @Override
    public void onDelete(ConfigMap map, boolean finalStateUnknown) {}
}
