package dev.highlander.ownership.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.raft.internal.ElectionBackoff.Observation;
import dev.highlander.ownership.raft.internal.ElectionBackoff.Timeouts;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
    private static final Duration CONFIGURED = Duration.ofMillis(300);
    private static final Duration STEP = Duration.ofMillis(100);

    private final ElectionBackoff backoff = new ElectionBackoff(new Timeouts(Duration.ofMillis(150), CONFIGURED));
    private long now;
    private long term;
    private long requests;
    private Duration silence = Duration.ofMillis(75);

    private Duration pass(int millis, boolean hasLeader, boolean asked) {
        Duration timeout = Duration.ZERO;
        for (long left = millis; left > 0; left -= STEP.toMillis()) {
            now += STEP.toNanos();
            requests += asked ? 1 : 0;
            timeout = backoff.observe(new Observation(false, hasLeader, term, requests, silence), now).longest();
        }
        return timeout;
    }

    @Test
    void electionsThatFailBackOffToTheLimitAndALastingLeaderEndsThat() {
        assertThat(pass(1_000, false, true)).hasMillis(600);
        assertThat(pass(60_000, false, true)).hasSeconds(5);
        assertThat(pass(40_000, true, false)).hasSeconds(5);
        assertThat(pass(70_000, true, false)).isEqualTo(CONFIGURED);
    }

    @Test
    void leadersThatDoNotLastBackOff() {
        for (int i = 0; i < 3; i++) {
            term++;
            pass(1_000, true, false);
        }
        assertThat(pass(100, true, false)).isGreaterThan(CONFIGURED);
    }

    @Test
    void timeoutsStayLongWhileHeartbeatsAreIrregular() {
        assertThat(pass(60_000, false, true)).hasSeconds(5);
        silence = Duration.ofMillis(400);
        assertThat(pass(600_000, true, false)).hasMillis(2_500);
    }

    @Test
    void theShortestTimeoutBacksOffTooButNotOnTheLeader() {
        assertThat(pass(60_000, false, true)).hasSeconds(5);
        assertThat(backoff.observe(new Observation(false, true, term, requests, silence), now).shortest())
                .hasMillis(2_500);
        assertThat(backoff.observe(new Observation(true, true, term, requests, silence), now).shortest())
                .hasMillis(150);
    }

    @Test
    void ordinaryFailoversChangeNothing() {
        for (int i = 0; i < 5; i++) {
            pass(300, false, true);
            term++;
            assertThat(pass(4_000, true, false)).isEqualTo(CONFIGURED);
        }
    }

    @Test
    void aNodeThatIsCutOffDoesNotBackOff() {
        assertThat(pass(60_000, false, false)).isEqualTo(CONFIGURED);
    }
}
