package dev.highlander.sharding.labels;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Replicas that hold a Lease, watch their label and release objects on request. Each poll advances the clock by a
 * second, so the hours-long Leases need no renewal.
 */
@Timeout(120)
@Tag("integration")
class LabelsInClusterTest {
    private static final int OBJECTS = 60;
    private static final LabelNames NAMES = new LabelNames("sites");
    private static final Duration SHORT = Duration.ofHours(1);
    private static final Duration LONG = Duration.ofDays(1);

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();
    private final ManualTime time = new ManualTime();
    private final Map<String, Foreigner> replicas = new ConcurrentHashMap<>();
    private final LabelSharder sharder = LabelSharder.start(client, "default", "sites",
            Serialization.unmarshal(
                    """
                            metadata: {name: sites, namespace: default}
                            spec: {keyBy: name, sharded: [{apiVersion: v1, kind: ConfigMap, labelSelector: {matchLabels: {app: site}}}]}
                            """,
                    ShardConfig.class).read(new dev.highlander.resources.document.Problems()).orElseThrow(),
            time);

    /** A third-party operator that uses only the label protocol. */
    private final class Foreigner implements Watcher<ConfigMap>, AutoCloseable {
        final String name;
        final Set<String> mine = ConcurrentHashMap.newKeySet();
        final List<String> wrongs = new CopyOnWriteArrayList<>();
        final Watch watch;
        volatile boolean alive = true;

        Foreigner(String name, Duration lease) {
            this.name = name;
            client.resource(new LeaseBuilder().withNewMetadata().withName(name).withNamespace("default")
                    .withLabels(Map.of(ShardNames.CONFIG, "sites")).endMetadata().withNewSpec()
                    .withHolderIdentity(name).withLeaseDurationSeconds((int) lease.toSeconds()).endSpec().build())
                    .create();
            this.watch = client.configMaps().inNamespace("default").withLabel(NAMES.shard(), name).watch(this);
        }

        @Override
        public void eventReceived(Action action, ConfigMap object) {
            String key = object.getMetadata().getName();
            if (action == Action.DELETED) {
                // The object left the selector: it was released or reassigned.
                if (mine.remove(key) && alive) {
                    wrongs.add(key + " was taken from " + name);
                }
            } else if (object.getMetadata().getLabels().containsKey(NAMES.drain())) {
                mine.remove(key);
                client.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\":{\"labels\":{\"" + NAMES.shard() + "\":null,\"" + NAMES.drain() + "\":null}}}");
            } else {
                mine.add(key);
            }
        }

        @Override
        public void onClose(WatcherException cause) {}

        /** Simulates a crash. */
        @Override
        public void close() {
            alive = false;
            watch.close();
        }
    }

    @BeforeEach
    void begin() {
        for (int i = 0; i < OBJECTS; i++) {
            client.resource(new ConfigMapBuilder().withNewMetadata().withName("site-" + i).withNamespace("default")
                    .withLabels(Map.of("app", "site")).endMetadata().build()).create();
        }
    }

    @AfterEach
    void end() {
        replicas.values().forEach(Foreigner::close);
        sharder.close();
        cluster.close();
    }

    private void join(String name, Duration lease) {
        replicas.put(name, new Foreigner(name, lease));
    }

    private Foreigner replica(String name) {
        return Objects.requireNonNull(replicas.get(name), name);
    }

    /** Waits until every object is assigned to one of these replicas, and each has seen its non-empty share. */
    private void dividedAmong(String... names) {
        await().untilAsserted(() -> {
            time.advance(Duration.ofSeconds(1));
            Map<String, Set<String>> owned = client.configMaps().withLabel("app", "site").list().getItems().stream()
                    .collect(Collectors.groupingBy(
                            map -> map.getMetadata().getLabels().getOrDefault(NAMES.shard(), "nobody"),
                            Collectors.mapping(map -> map.getMetadata().getName(), Collectors.toSet())));
            assertThat(owned).containsOnlyKeys(names);
            owned.forEach((name, keys) -> assertThat(replica(name).mine).isEqualTo(keys));
        });
    }

    @Test
    void objectsMoveWhenTheirReplicaHasLetGoOrIsDead() {
        join("a", SHORT);
        join("b", LONG);
        dividedAmong("a", "b");
        join("c", LONG);
        dividedAmong("a", "b", "c");
        assertThat(replicas.values()).allSatisfy(replica -> assertThat(replica.wrongs).isEmpty());

        replica("a").close();
        time.advance(SHORT.multipliedBy(2));
        dividedAmong("b", "c");
        await().untilAsserted(() -> {
            time.advance(Duration.ofSeconds(1));
            assertThat(client.leases().inNamespace("default").withName("a").get()).isNull();
        });
        join("a", SHORT);
        dividedAmong("a", "b", "c");

        // A drained replica releases everything and keeps running.
        client.leases().inNamespace("default").withName("b").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"labels\":{\"" + ShardNames.DRAIN + "\":\"true\"}}}");
        dividedAmong("a", "c");
    }
}
