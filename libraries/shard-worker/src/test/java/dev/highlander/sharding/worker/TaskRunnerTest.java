package dev.highlander.sharding.worker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TaskRunnerTest {
    private final SystemTime time = new SystemTime("test-time");
    private final Tenure tenure = new Tenure("me", time::nanos, () -> {});
    private final Objects objects = new Objects();
    private final List<String> tries = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final Processing processing = new Processing(Optional.empty(), Optional.empty(), Optional.empty(),
            Optional.empty(), 4, 1, Duration.ofSeconds(20), 2);
    private final Failures failures = new Failures();
    private final CrashJournal journal = new CrashJournal(failures,
            (slots, state) -> tries.add("a write, though no worker has died"), time);
    private final TaskRunner work = new TaskRunner(tenure, Claims.NONE, failures, journal, this::process, processing,
            "shard",
            "uid", time,
            InstantSource.system());

    /** Objects in memory, all of slot 7. */
    private static final class Objects implements KeySource {
        final Map<Key, GenericKubernetesResource> all = new ConcurrentHashMap<>();
        final Map<Key, GenericKubernetesResource> uncached = new ConcurrentHashMap<>();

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
        public @Nullable GenericKubernetesResource getLatest(Key key) {
            return uncached.getOrDefault(key, all.get(key));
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
        if (task.name().endsWith("blocker")) {
            unblocked.join();
        }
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
    void deadLettersFailingObjectUntilItChanges() {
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
    void aStatusWriteResetsNeitherTheAttemptsNorTheDelayButANewGenerationDoes() {
        own();
        ManualTime manual = new ManualTime();
        try (TaskRunner serial = serial(manual)) {
            serial.start(objects);
            serial.offer(withGeneration(objects.put("bad", 1), 1));
            drain(serial);
            serial.offer(withGeneration(objects.put("bad", 2), 1));
            drain(serial);
            assertThat(serial.counts().failed()).isEqualTo(1);

            manual.advance(Duration.ofSeconds(1));
            drain(serial);
            assertThat(failures.deadLetterCount()).isEqualTo(1);

            serial.offer(withGeneration(objects.put("bad", 4), 2));
            drain(serial);
            assertThat(tries).filteredOn(line -> line.contains("bad"))
                    .containsExactly("Thing/n/bad@1 1", "Thing/n/bad@2 2", "Thing/n/bad@4 1");
        }
    }

    @Test
    void aDeadLetterThatWasStoredByItsResourceVersionStaysOne() {
        own();
        failures.put(new Failure(0, "Thing", "n/bad", "9", 7, 2, 0, true, "it is bad", 0, null));
        try (TaskRunner serial = serial(time)) {
            serial.start(objects);
            serial.offerRepeat(withGeneration(objects.put("bad", 9), 1));
            drain(serial);
            assertThat(serial.counts().failed()).isZero();
        }
    }

    @Test
    void whileNewWorkWaitsOneStartInFiveIsARepeatOrADeadLetter() {
        own();
        try (TaskRunner serial = serial(time)) {
            serial.start(objects);
            serial.offer(objects.put("blocker", 1));
            await().until(() -> tries.size() == 1);
            objects.put("dead", 1);
            failures.put(new Failure(0, "Thing", "n/dead", "1", 7, 2, 0, true, "", 0, null));
            serial.retry(ShardNames.RETRY_ALL);
            List.of("r1", "r2", "r3", "changed").forEach(name -> serial.offerRepeat(objects.put(name, 1)));
            List.of("changed", "n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8")
                    .forEach(name -> serial.offer(objects.put(name, 2)));
            unblocked.complete(null);
            await().until(() -> tries.size() == 14);

            assertThat(tries.stream().map(line -> line.replaceAll(".*/|@.*", ""))).containsExactly("blocker", "changed",
                    "n1", "n2", "n3", "dead", "n4", "n5", "n6", "n7", "r1", "n8", "r2", "r3");
        }
    }

    @Test
    void finishedAndDeletedObjectsUseUpNoTurnOfTheMovedWork() {
        own();
        try (TaskRunner serial = serial(time)) {
            serial.start(objects);
            serial.offer(objects.put("blocker", 1));
            await().until(() -> tries.size() == 1);
            Key finished = objects.put("finished", 1);
            serial.marks().done(requireNonNull(objects.get(finished)).getMetadata(), 7);
            serial.offerRepeat(finished);
            serial.offerRepeat(new Key(0, NamespacedName.of("n", "deleted")));
            List.of("m1", "m2").forEach(name -> serial.offerRepeat(objects.put(name, 1)));
            List.of("n1", "n2", "n3", "n4", "n5").forEach(name -> serial.offer(objects.put(name, 1)));
            unblocked.complete(null);
            await().until(() -> tries.size() == 8);
            assertThat(tries.stream().map(line -> line.replaceAll(".*/|@.*", "")))
                    .containsExactly("blocker", "n1", "n2", "n3", "n4", "m1", "n5", "m2");
        }
    }

    @Test
    void aDeadLettersFirstChangeIsTriedAtOnceAndTheNextAfterABackoff() {
        own();
        ManualTime manual = new ManualTime();
        try (TaskRunner serial = serial(manual)) {
            makeLastAttempt(serial);
            assertThat(attemptsAfterVersion(serial, 1)).isEqualTo(1);
            assertThat(attemptsAfterVersion(serial, 2)).isEqualTo(2);
            assertThat(attemptsAfterVersion(serial, 3)).isEqualTo(2);

            failures.adopt(SlotSet.ALL, failures.release(SlotSet.ALL));
            manual.advance(Duration.ofSeconds(5));
            drain(serial);
            assertThat(tries).contains("Thing/n/bad@3 4");
            manual.advance(Duration.ofHours(1));
            assertThat(attemptsAfterVersion(serial, 3)).isEqualTo(3);
        }
    }

    @Test
    void theProcessorsStatusWritesEarnNoAttemptEvenIfTheCacheLags() {
        own();
        writeDuringAttempt(3, Map.of());
        try (TaskRunner serial = serial(new ManualTime())) {
            makeLastAttempt(serial);
            assertThat(attemptsAfterVersion(serial, 2)).isEqualTo(1);
            assertThat(attemptsAfterVersion(serial, 3)).isEqualTo(1);
            assertThat(attemptsAfterVersion(serial, 4)).isEqualTo(2);
        }
    }

    @Test
    void anAnnotationThatChangesDuringEveryAttemptEarnsOnlyOneMore() {
        own();
        writeDuringAttempt(2, Map.of("note", "first"));
        try (TaskRunner serial = serial(new ManualTime())) {
            makeLastAttempt(serial);
            assertThat(attemptsAfterVersion(serial, 1)).as("while the cache lags").isEqualTo(1);
            writeDuringAttempt(3, Map.of("note", "second"));
            assertThat(attemptsAfterVersion(serial, 2)).isEqualTo(2);
            assertThat(attemptsAfterVersion(serial, 3)).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "3, 0"})
    void aDeadLetterOfUnknownStateGetsAnAttemptUnlessItKillsWorkers(int crashes, long attempts) {
        own();
        failures.put(new Failure(0, "Thing", "n/bad", "bad/1", 7, 3, crashes, true, "", Long.MIN_VALUE / 2, null));
        try (TaskRunner serial = serial(time)) {
            serial.start(objects);
            assertThat(attemptsAfterVersion(serial, 2)).isEqualTo(attempts);
        }
    }

    /** Makes version 1 of the object "bad" a dead letter, in one attempt. */
    private void makeLastAttempt(TaskRunner serial) {
        failures.put(new Failure(0, "Thing", "n/bad", "bad/1", 7, 1, 0, false, "", 0, null));
        serial.start(objects);
        assertThat(attemptsAfterVersion(serial, 1)).isEqualTo(1);
    }

    private long attemptsAfterVersion(TaskRunner serial, int version) {
        serial.offer(withGeneration(objects.put("bad", version), 1));
        drain(serial);
        return serial.counts().failed();
    }

    private void writeDuringAttempt(int version, Map<String, String> annotations) {
        Objects server = new Objects();
        requireNonNull(server.get(server.put("bad", version))).getMetadata().setAnnotations(annotations);
        objects.uncached.putAll(server.all);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void aUsersCodeRunsOnOnePlatformThreadAndKeepsItsPermitAfterAnInterrupt(int batch) {
        own();
        ManualTime manual = new ManualTime();
        List<Thread> threads = new CopyOnWriteArrayList<>();
        Processing settings = new Processing(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), 1,
                batch, Duration.ofSeconds(20), 1);
        try (TaskRunner runner = new TaskRunner(tenure, Claims.NONE, failures, journal, task -> {
            threads.add(Thread.currentThread());
            try {
                // Blocks only the blocker, but throws for any task whose thread is still interrupted.
                new CountDownLatch(task.name().endsWith("blocker") ? 1 : 0).await();
            } finally {
                process(task);
                Thread.currentThread().interrupt();
            }
        }, settings, "shard", "uid", manual, InstantSource.system())) {
            runner.start(objects);
            runner.offer(objects.put("blocker", 1));
            await().until(() -> threads.size() == 1);
            manual.advance(Duration.ofSeconds(20));
            await().until(() -> tries.size() == 1);
            assertThat(tenure.inWork()).isEqualTo(1);

            unblocked.complete(null);
            await().until(() -> failures.deadLetterCount() == 1);
            assertThat(failures.deadLetters().getFirst().reason()).contains("took longer than 20000 ms");
            drain(runner);
            assertThat(threads).hasSize(2).containsOnly(threads.getFirst()).noneMatch(Thread::isVirtual);
        }
    }

    private TaskRunner serial(TimeSource clock) {
        return new TaskRunner(tenure, Claims.NONE, failures, journal, this::process, new Processing(Optional.empty(),
                Optional.empty(), Optional.empty(), Optional.empty(), 1, 1, Duration.ofSeconds(20), 2), "shard", "uid",
                clock, () -> Instant.EPOCH.plusNanos(clock.nanos()));
    }

    private Key withGeneration(Key key, long generation) {
        requireNonNull(objects.get(key)).getMetadata().setGeneration(generation);
        return key;
    }

    /** Waits until a runner with one thread has handled what is queued. */
    private void drain(TaskRunner serial) {
        long before = serial.counts().processed();
        serial.offerRepeat(objects.put("last-" + before, 1));
        await().until(() -> serial.counts().processed() > before);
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
        try (TaskRunner broken = new TaskRunner(tenure, Claims.NONE, failures, journal, task -> {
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
