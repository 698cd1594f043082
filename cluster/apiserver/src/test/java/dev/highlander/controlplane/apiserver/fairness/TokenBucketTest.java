package dev.highlander.controlplane.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests the burst, the refill rate and the reservation of future tokens. */
class TokenBucketTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void refusesRequestsAfterBurstUntilNextToken() {
        TokenBucket bucket = new TokenBucket(10, 3, 0);
        assertThat(bucket.take(0, 0)).isZero();
        assertThat(bucket.take(0, 0)).isZero();
        assertThat(bucket.take(0, 0)).isZero();
        assertThat(bucket.take(0, 0)).isEqualTo(TokenBucket.REFUSED);
        assertThat(bucket.untilNext(0)).isEqualTo(SECOND / 10);
        assertThat(bucket.take(SECOND / 10, 0)).isZero();
        assertThat(bucket.take(SECOND / 10, 0)).isEqualTo(TokenBucket.REFUSED);
    }

    @Test
    void waitersGetSuccessiveTokens() {
        TokenBucket bucket = new TokenBucket(10, 1, 0);
        assertThat(bucket.take(0, SECOND)).isZero();
        assertThat(bucket.take(0, SECOND)).isEqualTo(SECOND / 10);
        assertThat(bucket.take(0, SECOND)).isEqualTo(2 * SECOND / 10);
    }

    @Test
    void aClockThatPassesItsOverflowIsHarmless() {
        long begin = Long.MAX_VALUE - SECOND / 20;
        TokenBucket bucket = new TokenBucket(10, 1, begin);
        assertThat(bucket.take(begin, 0)).isZero();
        assertThat(bucket.take(begin + SECOND / 20, 0)).isEqualTo(TokenBucket.REFUSED);
        assertThat(bucket.take(begin + SECOND / 10, 0)).isZero();
        assertThat(bucket.isFull(begin + SECOND)).isTrue();
    }

    /** No interval admits more requests than the burst plus the tokens refilled in it. */
    @Property(seed = "1", tries = 300)
    void noStretchOfTimeSeesMoreThanBurstAndRate(@ForAll @IntRange(min = 1, max = 20) int burst,
            @ForAll @IntRange(min = 1, max = 100) int rate,
            @ForAll @Size(max = 200) List<@LongRange(max = 100_000_000L) Long> pauses) {
        TokenBucket bucket = new TokenBucket(rate, burst, 0);
        long now = 0;
        long passed = 0;
        for (long pause : pauses) {
            now += pause;
            if (bucket.take(now, 0) == 0) {
                passed++;
            }
            assertThat(passed).isLessThanOrEqualTo(burst + now * rate / SECOND + 1);
        }
    }
}
