package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.Closeable;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentScopeTest {
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final AgentScope scope = new AgentScope((_, error) -> steps.add(error.toString()));

    @Test
    void aSuccessorGetsThePodOnlyAfterTheLastThreadOfItsPredecessor(@TempDir Path folder) throws Exception {
        PodLocks locks = new PodLocks();
        Path file = folder.resolve("lock");
        Closeable first = locks.acquire("pod", file);
        Semaphore disk = new Semaphore(0);
        scope.own(() -> steps.add("socket closed"));
        scope.start("slow", () -> {
            disk.acquireUninterruptibly();
            steps.add("granted");
            scope.own(() -> steps.add("late socket closed"));
        });
        await().until(disk::hasQueuedThreads);

        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            Future<Boolean> successor = threads.submit(() -> {
                locks.acquire("pod", file).close();
                return steps.add("successor");
            });
            Future<Boolean> ended = threads.submit(() -> {
                scope.end();
                first.close();
                return true;
            });
            await().until(() -> !steps.isEmpty());
            locks.acquire("another pod", folder.resolve("other")).close();
            disk.release();
            assertThat(ended.get() && successor.get()).isTrue();
        }

        assertThat(steps).containsExactly("socket closed", "granted", "late socket closed", "successor");
    }

    @Test
    void aThreadThatStartsAfterTheEndDoesNothing() throws InterruptedException {
        Thread late = scope.newThread(() -> steps.add("released"));
        scope.end();

        late.start();
        late.join();

        assertThat(steps).isEmpty();
    }
}
