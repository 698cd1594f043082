package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BatchesTest {
    private final SystemTime time = new SystemTime("test-time");
    private final List<List<String>> seen = new CopyOnWriteArrayList<>();
    private final Semaphore go = new Semaphore(0);

    @AfterEach
    void end() {
        time.close();
    }

    /** One batch at a time, of up to three. */
    private Batches batches(Processor processor) {
        Processing processing = new Processing(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(),
                1,
                3, Duration.ofSeconds(20), 10);
        return new Batches(processor, processing, new LoadMeter(1, time::nanos), time);
    }

    private Processor noting() {
        return new Processor() {
            @Override
            public void process(Task task) {}

            @Override
            public void processAll(List<Task> tasks) throws Exception {
                seen.add(tasks.stream().map(task -> task.object().getMetadata().getName()).toList());
                go.acquire();
                if (tasks.size() > 1 && tasks.stream().anyMatch(task -> task.name().endsWith("bad"))) {
                    throw new IOException("one is bad");
                }
            }
        };
    }

    @Test
    void batchesTasksThatArriveWhileAllSlotsAreBusy() throws Exception {
        Batches batches = batches(noting());
        List<Thread> threads = new ArrayList<>();
        threads.add(begin(batches, Tasks.of("first", 1)));
        while (seen.isEmpty()) {
            Thread.onSpinWait();
        }
        for (String name : List.of("a", "b", "c", "d")) {
            threads.add(begin(batches, Tasks.of(name, 1)));
        }
        for (Thread thread : threads.subList(1, 5)) {
            while (thread.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
        }
        go.release(3);
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(seen).hasSize(3).allMatch(batch -> batch.size() <= 3);
        assertThat(seen.stream().flatMap(List::stream)).containsExactlyInAnyOrder("first", "a", "b", "c", "d");
    }

    @Test
    void retriesFailedTaskInItsOwnBatch() throws Exception {
        Batches batches = batches(noting());
        go.release(2);
        batches.process(Tasks.of("bad", 2), () -> true);
        batches.process(Tasks.of("good", 2), () -> true);
        assertThat(seen).containsExactly(List.of("bad"), List.of("good"));
    }

    @Test
    void interruptedCallerWaitsForItsBatchToEnd() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(1);
        Batches batches = batches(_ -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } finally {
                ended.countDown();
            }
        });
        Thread waiting = Thread.currentThread();
        Thread.ofVirtual().start(() -> {
            try {
                begun.await();
                waiting.interrupt();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThatThrownBy(() -> batches.process(Tasks.of("a", 1), () -> true))
                .isInstanceOf(InterruptedException.class);
        assertThat(ended.getCount()).isZero();
    }

    private static Thread begin(Batches batches, Task task) {
        return Thread.ofPlatform().start(() -> {
            try {
                batches.process(task, () -> true);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
