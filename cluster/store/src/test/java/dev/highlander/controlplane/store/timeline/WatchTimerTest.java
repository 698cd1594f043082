package dev.highlander.controlplane.store.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchTimerTest {
    private static final long HOUR = Duration.ofHours(1).toNanos();

    private final Semaphore rings = new Semaphore(0);
    private final WatchTimer alarm = new WatchTimer(rings::release);
    private final long now = System.nanoTime();

    @AfterEach
    void turnOff() {
        alarm.turnOff();
    }

    @Test
    void oneTimerServesAllWaitsThatDoNotEndBeforeIt() {
        assertThat(alarm.isSetBy(now + HOUR)).isFalse();

        alarm.set(now + HOUR);

        assertThat(alarm.isSetBy(now + HOUR)).isTrue();
        assertThat(alarm.isSetBy(now + 2 * HOUR)).isTrue();
        assertThat(alarm.isSetBy(now + HOUR - 1)).isFalse();
    }

    @Test
    void alarmIsUnsetAfterItFires() throws InterruptedException {
        alarm.set(System.nanoTime() + Duration.ofMillis(1).toNanos());

        assertThat(rings.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        assertThat(alarm.isSetBy(now + HOUR)).isFalse();
    }

    @Test
    void aReaderThatHasNotSeenItsEndYetLeavesNoTimerBehind() {
        alarm.turnOff();

        alarm.set(now + HOUR);

        assertThat(alarm.isSetBy(now + HOUR)).isFalse();
    }
}
