package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class TaskRunnerTest {
    private final SystemTime time = new SystemTime("test-time");
    private final Tenure tenure = new Tenure("me", time::nanos, () -> {});
    private final Objects objects = new Objects();
    private final List<String> tries = new CopyOnWriteArrayList<>();
    private final Processing processing = new Processing(Optional.empty(), Optional.empty(), Optional.empty(),
            Optional.empty(), 4, 1, Duration.ofSeconds(20), 2);
    private final Failures failures = new Failures();
    private final CrashJournal journal = new CrashJournal(failures,
            (_, _) -> tries.add("a write, though no worker has died"), time);
    private final TaskRunner work = new TaskRunner(tenure, Claims.NONE, failures, journal, this::process, processing,
            "shard",
            "uid", time,
            InstantSource.system());

    /** Objects in memory, all of slot 7. */
    private static final class Objects implements KeySource {
        final Map<Key, GenericKubernetesResource> all = new ConcurrentHashMap<>();

        Key put(String name, int version) {
            Key key = new Key(0, NamespacedName.of("n", name));
            GenericKubernetesResource object = new GenericKubernetesResource();
            object.setKind("Thing");
            object.setMetadata(new ObjectMetaBuilder().withNamespace("n").withName(name).withUid(name)
                    .withResourceVersion(Integer.toString(version)).build());
            all.put(key, object);
            return key;
        }

        @Override
        public void follow(SlotSet owned, SlotSet arriving) {}

        @Override
        public @Nullable GenericKubernetesResource get(Key key) {
            return all.get(key);
        }

        @Override
        public int slotOf(GenericKubernetesResource object) {
            return 7;
        }

        @Override
        public int count() {
            return all.size();
        }

        @Override
        public List<String> sample(int most) {
            return List.of();
        }

        @Override
        public void close() {}
    }

    private void process(Task task) throws IOException {
        tries.add(task.name() + "@" + task.object().getMetadata().getResourceVersion() + " " + task.attempt());
        if (task.name().endsWith("bad")) {
            throw new IOException("it is bad");
        }
    }

    private void own() {
        ShardInstanceSpec joined = ShardInstanceSpec.joining("shard", "config");
        tenure.see(new ShardInstanceSpec(joined.shardId(), joined.config(), 5, "me", null, SlotSet.ALL.ranges(),
                List.of(), List.of()));
        tenure.promised(time.nanos(), Duration.ofMinutes(1));
    }

    @AfterEach
    void end() {
        work.close();
        time.close();
    }

    @Test
    void whatFailsTooOftenIsGivenUpUntilItChanges() {
        own();
        work.start(objects);
        work.offer(objects.put("bad", 1));
        await().until(() -> failures.deadLetters().size() == 1);
        assertThat(failures.deadLetters().getFirst().key()).isEqualTo("Thing/n/bad");
        assertThat(failures.deadLetters().getFirst().reason()).isEqualTo("it is bad");
        assertThat(tries).containsExactly("Thing/n/bad@1 1", "Thing/n/bad@1 2");
        work.offer(objects.put("bad", 2));
        await().until(() -> tries.size() == 4);
        assertThat(tries.get(2)).isEqualTo("Thing/n/bad@2 1");
    }

    @Test
    void eachVersionIsDoneOnce() {
        own();
        work.start(objects);
        Key good = objects.put("good", 1);
        work.offer(good);
        await().until(() -> work.counts().processed() == 1);
        work.offer(good);
        work.offer(objects.put("other", 1));
        await().until(() -> work.counts().processed() == 2);
        work.offer(objects.put("good", 2));
        await().until(() -> work.counts().processed() == 3);
        assertThat(tries).containsExactly("Thing/n/good@1 1", "Thing/n/other@1 1", "Thing/n/good@2 1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void anErrorCountsAsAnAttempt(int batch) {
        own();
        Processing settings = new Processing(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), 1,
                batch, Duration.ofSeconds(20), 2);
        try (TaskRunner broken = new TaskRunner(tenure, Claims.NONE, failures, journal, _ -> {
            throw new NoClassDefFoundError("org/example/Missing");
        }, settings, "shard", "uid", time, InstantSource.system())) {
            broken.start(objects);
            broken.offer(objects.put("a", 1));
            broken.offer(objects.put("b", 1));
            await().until(() -> failures.deadLetters().size() == 2);
            assertThat(failures.deadLetters())
                    .allMatch(letter -> letter.attempts() == 2 && letter.reason().contains("NoClassDefFoundError"));
        }
    }
}
