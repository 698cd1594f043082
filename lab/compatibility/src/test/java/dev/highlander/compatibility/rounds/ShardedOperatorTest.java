package dev.highlander.compatibility.rounds;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.bench.election.Child;
import dev.highlander.compatibility.RunningCluster;
import dev.highlander.compatibility.SharedCluster;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs sharded replicas as processes, so that they can be killed and paused during a reconciliation. */
@Timeout(300)
@ExtendWith(SharedCluster.class)
@Tag("long")
class ShardedOperatorTest {
    private static final int OBJECTS = 60;
    private static final int RATE = 20;

    @TempDir
    Path folder;

    private final RunningCluster cluster;
    private final KubernetesClient client;
    private final String here;
    private final Witness witness = new Witness();
    private final Map<String, Child> replicas = new ConcurrentHashMap<>();
    /** The replicas that have reconciled an object since this set was cleared. */
    private final Set<String> active = ConcurrentHashMap.newKeySet();

    ShardedOperatorTest(RunningCluster cluster) {
        this.cluster = cluster;
        client = cluster.client();
        here = cluster.namespace("rounds");
        client.resource(Serialization.unmarshal("""
                apiVersion: shard.io/v1
                kind: ShardConfig
                metadata: {name: rounds, namespace: %s}
                spec: {healthCheckInterval: 3s, workers: {managed: false}}
                """.formatted(here), ShardConfig.class)).create();
    }

    @AfterEach
    void end() {
        replicas.values().forEach(Child::close);
    }

    private void start(String name) throws IOException {
        replicas.put(name, Child.start(name,
                Child.bareJvm(
                        List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m",
                                "--sun-misc-unsafe-memory-access=allow"),
                        System.getProperty("java.class.path"), RoundsOperator.class,
                        List.of(cluster.kubeconfig().toString(), here, name)),
                folder.resolve(name + ".log"), line -> {
                    witness.hear(line);
                    Effect.parse(line).ifPresent(effect -> active.add(effect.replica()));
                }));
    }

    private Child replica(String name) {
        return Objects.requireNonNull(replicas.get(name), name);
    }

    /** Updates all objects, and checks that exactly these replicas reconcile them. */
    private void allAnsweredBy(Changes changes, String... names) {
        eventuallyIgnoringExceptions(() -> {
            assertThat(owners()).containsExactlyInAnyOrder(names);
            active.clear();
            changes.all();
            assertThat(active).as("%s", replicas.values().stream().map(Child::lastWords).toList())
                    .containsExactlyInAnyOrder(names);
        });
        // Later updates are always in flight.
        long until = InstantSource.system().millis();
        eventuallyIgnoringExceptions(() -> assertThat(witness.waits(0, until, 0).unanswered()).isZero());
    }

    private List<String> owners() {
        return client.resources(ShardInstance.class).inNamespace(here).list().getItems().stream()
                .filter(shard -> !shard.getSpec().hashRanges().isEmpty() && !shard.getSpec().holder().isEmpty())
                .map(shard -> shard.getMetadata().getName()).toList();
    }

    @Test
    void allReplicasActAndNoObjectHasTwoOrNone() throws Exception {
        start("a");
        start("b");
        try (Changes changes = new Changes(client, here, OBJECTS, RATE, witness, InstantSource.system())) {
            allAnsweredBy(changes, "a", "b");
            changes.start();

            start("c");
            allAnsweredBy(changes, "a", "b", "c");

            replica("a").freeze();
            allAnsweredBy(changes, "b", "c");
            replica("a").thaw();
            allAnsweredBy(changes, "a", "b", "c");

            replica("b").kill();
            allAnsweredBy(changes, "a", "c");

            // On a graceful stop, a replica hands over its keys first.
            replica("c").signal(Child.Signal.TERM);
            assertThat(replica("c").awaitEnd(Duration.ofSeconds(60))).isTrue();
            assertThat(owners()).containsExactly("a");
            allAnsweredBy(changes, "a");
        }
        assertThat(witness.doubles(0, Long.MAX_VALUE)).isEmpty();
    }
}
