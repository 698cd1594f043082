package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
    private static final Duration CONFIGURED = Duration.ofMillis(300);
    private static final Duration STEP = Duration.ofMillis(100);

    private final ElectionBackoff backoff = new ElectionBackoff(CONFIGURED);
    private long now;
    private long term;
    private long requests;

    private Duration pass(int millis, boolean hasLeader, boolean asked) {
        Duration timeout = Duration.ZERO;
        for (long left = millis; left > 0; left -= STEP.toMillis()) {
            now += STEP.toNanos();
            requests += asked ? 1 : 0;
            timeout = backoff.observe(hasLeader, term, requests, now);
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
