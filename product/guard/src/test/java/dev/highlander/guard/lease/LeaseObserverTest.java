package dev.highlander.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LeaseObserverTest {
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final LeaseRecord HELD = LeaseRecord.fresh()
            .acquired(new LeaseRecord.Candidate("pod", "uid", "node", LEASE), "claim", 1, Instant.EPOCH);

    private long now = seconds(7);
    private final LeaseObserver observer = new LeaseObserver(new TimeSource() {
        @Override
        public long nanos() {
            return now;
        }

        @Override
        public Cancellable after(Duration delay, Runnable action) {
            throw new AssertionError("an observer sets no timer");
        }
    });

    @Test
    void aWatchedRecordAgesFromItsArrivalAlsoWhenItIsReadAgain() {
        assertThat(observer.observe(HELD, LEASE, seconds(2))).hasSeconds(10);
        now = seconds(17);
        assertThat(observer.observe(HELD, LEASE)).isZero();
    }

    @Test
    void aRecordThatWasRestoredAfterASkippedRenewalIsWaitedOutAgain() {
        assertThat(observer.observe(HELD, LEASE, seconds(2))).hasSeconds(10);
        assertThat(observer.observe(HELD, LEASE, seconds(6))).hasSeconds(14);
    }

    private static long seconds(int count) {
        return Duration.ofSeconds(count).toNanos();
    }
}
