package dev.highlander.bench.shards;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** An in-process API server with the shard CRDs, and helpers for the shard benchmarks. */
final class ShardCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ManagerSettings SETTINGS = new ManagerSettings("none", List.of(), Duration.ofMillis(100));

    final TestCluster cluster = TestCluster.start();
    final TimeSource time;

    ShardCluster(TimeSource time) {
        this.time = time;
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> cluster.client().resource(definition).create());
    }

    KubernetesClient client() {
        return cluster.client();
    }

    /** Creates an object that {@link Configs#configMaps} selects. */
    ConfigMap createObject(String name) {
        return client().resource(new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName(name)
                .withLabels(Map.of("app", Configs.NAME)).endMetadata().build()).create();
    }

    void drain(String shard, boolean drained) {
        client().resources(ShardInstance.class).inNamespace("default").withName(shard).patch(
                PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"labels\":{\"" + ShardNames.DRAIN + "\":\"" + drained + "\"}}}");
    }

    /** Starts a shard manager for this cluster. */
    ShardManager manage(String user) {
        return ShardManager.start(cluster.client(user, "system:masters"), SETTINGS, ManagerListener.NONE, time,
                InstantSource.system());
    }

    /**
     * Polls until a condition holds.
     *
     * @throws TrialException after two minutes
     */
    void await(String what, BooleanSupplier condition) throws TrialException, InterruptedException {
        long begin = time.nanos();
        while (!condition.getAsBoolean()) {
            if (time.since(begin).compareTo(TIMEOUT) > 0) {
                throw new TrialException(what + ": still not true after " + TIMEOUT.toSeconds() + " s");
            }
            pause(Duration.ofMillis(2));
        }
    }

    void pause(Duration span) throws InterruptedException {
        CountDownLatch passed = new CountDownLatch(1);
        time.after(span, passed::countDown);
        if (!passed.await(span.toSeconds() + 60, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the timer did not fire");
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
