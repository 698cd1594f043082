package dev.highlander.operator.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.operator.Replica;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.config.Version;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The replicas of one sharded operator, and their manager. */
final class Replicas implements AutoCloseable {
    private final TestCluster cluster;
    private final KubernetesClient person;
    private final SystemTime time = new SystemTime("test-time");
    private final List<Operator> running = new ArrayList<>();
    private final ShardManager manager;

    Replicas(TestCluster cluster) {
        assertThat(Version.UNKNOWN.getSdkVersion()).startsWith(System.getProperty("sdk.version", "5.2."));
        this.cluster = cluster;
        this.person = cluster.client();
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> person.resource(definition).create());
        manager = ShardManager.start(person, new ManagerSettings("none", List.of(), Duration.ofMillis(200)),
                ManagerListener.NONE, time, InstantSource.system());
    }

    /** Creates the ShardConfig. */
    void keyBy(String rule) {
        person.resource(Serialization.unmarshal("""
                apiVersion: shard.io/v1
                kind: ShardConfig
                metadata: {name: test, namespace: default}
                spec: {keyBy: "%s", healthCheckInterval: 15s, workers: {managed: false}}
                """.formatted(rule), ShardConfig.class)).create();
    }

    /** Starts a replica, and waits until it has its share. */
    Operator start(String name, Consumer<ConfigurationServiceOverrider> settings, Consumer<Operator> register)
            throws IOException {
        Operator operator = new ShardedOperator(
                Replica.of("test", Config.fromKubeconfig(cluster.kubeconfig().toFile())).named(name), settings);
        running.add(operator);
        register.accept(operator);
        operator.start();
        await().until(() -> person.resources(ShardInstance.class).inNamespace("default")
                .list().getItems().stream().map(ShardInstance::getSpec)
                .filter(spec -> !spec.hashRanges().isEmpty() && spec.leaving().isEmpty() && spec.arriving().isEmpty())
                .count() == running.size());
        return operator;
    }

    /** Stops the oldest replica, if there is any. */
    void stopOne() {
        if (!running.isEmpty()) {
            running.removeFirst().stop();
        }
    }

    @Override
    public void close() {
        running.forEach(Operator::stop);
        manager.close();
        time.close();
    }
}
