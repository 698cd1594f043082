package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HealthMonitorTest {
    private final ManualTime time = new ManualTime();
    private final List<Long> handovers = new ArrayList<>();
    private boolean healthy;
    private boolean leads = true;

    @Test
    void anUnhealthyLeaderYieldsAfterTheGraceAndThenLessOften() {
        HealthMonitor watch = watch(() -> healthy, Runnable::run);

        pass(20);
        assertThat(watch.failure()).contains("the health check returns false");
        healthy = true;
        pass(60);

        assertThat(handovers).containsExactly(5L, 7L, 11L, 19L);
        assertThat(watch.failure()).isEmpty();
    }

    @Test
    void aFollowerOnlyReportsTheCause() {
        leads = false;
        HealthMonitor watch = watch(() -> {
            throw new IOException("Connection refused");
        }, Runnable::run);

        pass(10);

        assertThat(watch.failure()).contains("the health check fails: Connection refused");
        assertThat(handovers).isEmpty();
    }

    @Test
    void aCheckThatHangsCountsAsFailed() {
        AtomicBoolean first = new AtomicBoolean(true);
        HealthMonitor watch = watch(() -> true, task -> {
            if (!first.getAndSet(false)) {
                task.run();
            }
        });

        pass(5);

        assertThat(watch.failure()).contains("the health check does not return");
        assertThat(handovers).containsExactly(5L);
    }

    private HealthMonitor watch(Callable<?> check, Executor threads) {
        long start = time.nanos();
        HealthMonitor watch = new HealthMonitor("default", check, time, threads, () -> leads, () -> {
            handovers.add(time.since(start).toSeconds());
            return CompletableFuture.completedFuture(null);
        });
        watch.poll();
        return watch;
    }

    private void pass(int seconds) {
        IntStream.range(0, seconds).forEach(ignored -> time.pass(Duration.ofSeconds(1)));
    }
}
