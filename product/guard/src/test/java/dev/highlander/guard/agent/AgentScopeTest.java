package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class AgentScopeTest {
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final AgentScope scope = new AgentScope((_, error) -> steps.add(error.toString()));

    @Test
    void theEndWaitsForTheLastThreadAndClosesWhatThatHasOpened() throws Exception {
        Semaphore disk = new Semaphore(0);
        scope.own(() -> steps.add("socket closed"));
        scope.start("slow", () -> {
            disk.acquireUninterruptibly();
            steps.add("granted");
            scope.own(() -> steps.add("late socket closed"));
        });
        await().until(disk::hasQueuedThreads);

        FutureTask<Boolean> end = new FutureTask<>(() -> {
            scope.end();
            return steps.add("ended");
        });
        Thread.ofPlatform().daemon().start(end);
        await().until(() -> !steps.isEmpty());
        assertThatThrownBy(() -> end.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        disk.release();
        end.get();

        assertThat(steps).containsExactly("socket closed", "granted", "late socket closed", "ended");
    }

    @Test
    void aThreadThatDiesIsReported() throws InterruptedException {
        Thread dying = scope.newThread(() -> {
            throw new IllegalStateException("broken");
        });
        dying.start();
        dying.join();

        assertThat(steps).containsExactly("java.lang.IllegalStateException: broken");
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
