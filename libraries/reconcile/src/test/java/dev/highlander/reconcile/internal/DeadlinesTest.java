package dev.highlander.reconcile.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DeadlinesTest {
    private static final Duration LENGTH = Duration.ofMinutes(10);

    private final ManualTime time = new ManualTime();
    private final Deadlines deadlines = Deadlines.monotonic(time);
    private final Instant deadline = time.clock().instant().plus(LENGTH);

    @Test
    void aWaitDoesNotGrowWhenTheClockIsSetBack() {
        assertThat(left()).hasMinutes(10);
        time.advance(Duration.ofMinutes(7));
        assertThat(left()).hasMinutes(3);

        time.stepWallClock(Duration.ofMinutes(-4));

        assertThat(left()).hasMinutes(3);
        time.advance(Duration.ofMinutes(3));
        assertThat(left()).isZero();
    }

    @Test
    void afterAStepThatNobodySawAtMostTheWholeWaitIsLeft() {
        time.stepWallClock(Duration.ofDays(-1));

        assertThat(left()).isEqualTo(LENGTH);
        time.advance(LENGTH);
        assertThat(left()).isZero();
    }

    private Duration left() {
        Instant now = time.clock().instant();
        return Duration.between(now, deadlines.corrected(deadline, LENGTH, now));
    }
}
