package dev.highlander.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.Processor;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A manager and workers against a real API server, with constantly changing objects. */
@Timeout(300)
@Tag("long")
class ShardsInClusterTest {
    private static final int OBJECTS = 300;

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient person = cluster.client();
    private final SystemTime time = new SystemTime("test-time");
    private final List<ShardManager> managers = new ArrayList<>();
    private final List<ShardWorker> workers = new ArrayList<>();
    private final InvariantChecker checker = new InvariantChecker();

    /** Tracks which worker is processing which object. */
    private final class InvariantChecker {
        final Map<String, String> working = new ConcurrentHashMap<>();
        final Map<String, String> done = new ConcurrentHashMap<>();
        final Map<String, Long> epochs = new ConcurrentHashMap<>();
        final List<String> doubles = new CopyOnWriteArrayList<>();

        Processor processor(String worker) {
            return task -> {
                String other = working.putIfAbsent(task.name(), worker);
                if (other != null) {
                    doubles.add(task.name() + ": " + other + " and " + worker);
                }
                epochs.merge(task.name(), task.epoch().value(), (before, now) -> {
                    if (now < before) {
                        doubles.add(task.name() + ": epoch " + now + " after " + before);
                    }
                    return Math.max(before, now);
                });
                try {
                    // Simulate work that makes a remote call.
                    var _ = person.configMaps().withName(task.object().getMetadata().getName()).require();
                } finally {
                    working.remove(task.name());
                }
                done.put(task.name() + "@" + task.object().getMetadata().getResourceVersion(), worker);
            };
        }
    }

    @BeforeEach
    void begin() {
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> person.resource(definition).create());
        for (int i = 0; i < OBJECTS; i++) {
            person.resource(
                    new ConfigMapBuilder().withNewMetadata().withName("key-" + i).withLabels(Map.of("app", "keys"))
                            .endMetadata().withData(Map.of("round", "0")).build())
                    .create();
        }
    }

    @AfterEach
    void end() {
        // Close the workers first, because a graceful stop waits for the handover.
        workers.reversed().forEach(ShardWorker::close);
        managers.forEach(ShardManager::close);
        time.close();
        cluster.close();
    }

    @Test
    void everyKeyHasOneOwnerWhileWorkersComeDieAndGo() throws Exception {
        ShardConfig config = config("1s");
        ShardManager first = manager();
        worker(config, "a");
        worker(config, "b");
        // The first worker to report gets all keys, and may be done with them before the second has its share.
        await().atMost(Duration.ofSeconds(60)).until(() -> changed(0) && owners().keySet().equals(Set.of("a", "b")));

        // A third worker joins during the updates.
        ShardWorker third = worker(config, "c");
        change(1);
        await().atMost(Duration.ofSeconds(60)).until(() -> changed(1) && owners().size() == 3);

        // A graceful stop hands over the keys first.
        third.close();
        workers.remove(third);
        assertThat(owners()).doesNotContainKey("c");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> owners().keySet().equals(Set.of("a", "b")) && owned() == 1L << 32);

        // Another manager takes over without the old one noticing.
        ShardManager second = manager();
        change(2);
        worker(config, "d");
        await().atMost(Duration.ofSeconds(60)).until(() -> changed(2) && owners().size() == 3);
        first.close();
        managers.remove(first);
        assertThat(second).isNotNull();

        // A ShardInstance is deleted by hand: its keys are reassigned after one lease duration.
        person.resources(ShardInstance.class).withName("a").delete();
        change(3);
        await().atMost(Duration.ofSeconds(60)).until(() -> changed(3) && owned() == 1L << 32);
        assertThat(checker.doubles).isEmpty();
    }

    @Test
    void aDrainedShardLosesAllSlotsAndGetsSlotsAgainWhenUndrained() throws Exception {
        ShardConfig config = config("2s");
        manager();
        worker(config, "a");
        worker(config, "b");
        await().atMost(Duration.ofSeconds(60)).until(() -> owners().size() == 2 && owned() == 1L << 32);
        label("a", "true");
        await().atMost(Duration.ofSeconds(60)).until(() -> owners().keySet().equals(Set.of("b")));
        label("a", "false");
        await().atMost(Duration.ofSeconds(60)).until(() -> owners().size() == 2);
    }

    @Test
    void theApiServerRejectsAnInvalidConfigWithTheReason() {
        assertRefused("{\"minShards\":5,\"maxShards\":2}", "minShards must not be greater than maxShards");
        assertRefused("{\"scaleUpThreshold\":0.5,\"scaleDownThreshold\":0.45}", "at least 0.1 below");
        assertRefused("{\"costPolicy\":{\"targetLoad\":0.8}}", "at least 0.05 below");
        assertRefused("{\"costPolicy\":{\"targetLoad\":0}}", "above scaleDownThreshold");
        assertThat(create("thrifty", "{\"costPolicy\":{\"targetLoad\":0.75}}").read(new Problems())).isPresent();
        assertRefused("{\"healthCheckInterval\":\"10ms\"}", "at least 1s");
        assertRefused("{\"loadBalanceStrategy\":\"random\"}", "loadBalanceStrategy");
        assertRefused("{\"processor\":{\"exec\":{\"command\":[\"a\"]},\"http\":{\"url\":\"http://b/\"}}}",
                "one of exec");
        ShardConfig config = create("fine", "{\"resources\":{\"requests\":{\"cpu\":\"200m\",\"memory\":\"256Mi\"},"
                + "\"limits\":{\"cpu\":1}}}");
        assertThat(config.getSpec().path("maxShards").asInt()).as("defaults are filled in").isEqualTo(10);
        config.getSpec().put("keyBy", "name");
        assertThat(org.assertj.core.api.Assertions.catchThrowable(() -> person.resource(config).update()))
                .hasMessageContaining("cannot be changed");
    }

    private void assertRefused(String spec, String reason) {
        assertThat(org.assertj.core.api.Assertions.catchThrowableOfType(KubernetesClientException.class,
                () -> create("wrong", spec))).as(spec).isNotNull().hasMessageContaining(reason);
    }

    private ShardConfig create(String name, String spec) {
        try {
            ShardConfig config = new ShardConfig();
            config.setMetadata(new ObjectMetaBuilder().withName(name).withNamespace("default").build());
            config.setSpec((ObjectNode) new ObjectMapper().readTree(spec));
            return person.resource(config).create();
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private ShardConfig config(String interval) {
        return create("keys",
                """
                        {"healthCheckInterval": "%s", "workers": {"managed": false},
                         "sharded": [{"apiVersion": "v1", "kind": "ConfigMap", "labelSelector": {"matchLabels": {"app": "keys"}}}]}
                        """
                        .formatted(interval));
    }

    private ShardManager manager() {
        ManagerSettings settings = new ManagerSettings("none", List.of(), Duration.ofMillis(200));
        ShardManager manager = ShardManager.start(person, settings, ManagerListener.NONE, time,
                InstantSource.system());
        managers.add(manager);
        return manager;
    }

    private ShardWorker worker(ShardConfig config, String name) {
        ShardWorker worker = ShardWorker.start(person,
                new ShardWorker.Place(new Identity("default", "keys", name, "", ""), config,
                        config.read(new Problems()).orElseThrow(), Duration.ofSeconds(10)),
                checker.processor(name), time, InstantSource.system());
        workers.add(worker);
        return worker;
    }

    private void label(String shard, String drain) {
        person.resources(ShardInstance.class).withName(shard).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"labels\":{\"%s\":\"%s\"}}}".formatted(ShardNames.DRAIN, drain));
    }

    private void change(int round) {
        for (int i = 0; i < OBJECTS; i++) {
            person.configMaps().withName("key-" + i).edit(map -> new ConfigMapBuilder(map)
                    .withData(Map.of("round", Integer.toString(round))).build());
        }
    }

    /** Whether the current version of every object has been processed. */
    private boolean changed(int round) {
        return person.configMaps().withLabel("app", "keys").list().getItems().stream()
                .allMatch(map -> Integer.toString(round).equals(map.getData().get("round"))
                        && checker.done.containsKey("ConfigMap/default/" + map.getMetadata().getName() + "@"
                                + map.getMetadata().getResourceVersion()));
    }

    /** The number of ring positions of each shard that owns any. */
    private Map<String, Long> owners() {
        Map<String, Long> owners = new TreeMap<>();
        for (ShardInstance shard : person.resources(ShardInstance.class).list().getItems()) {
            long size = shard.getSpec().hashRanges().stream().mapToLong(HashRange::size).sum();
            if (size > 0 && !Objects.equals(shard.getSpec().holder(), "")) {
                owners.put(shard.getMetadata().getName(), size);
            }
        }
        return owners;
    }

    private long owned() {
        return owners().values().stream().mapToLong(Long::longValue).sum();
    }
}
