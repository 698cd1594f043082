package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.sharding.internal.ReadHealth;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadHealthTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Optional<String> REFUSED = Optional.of("connection refused");

    @Test
    void aFailureCountsOnlyAfterALeaseOfSuccessfulHeartbeats() {
        ManualTime time = new ManualTime();
        ReadHealth health = new ReadHealth(LEASE, time);
        time.advance(Duration.ofHours(1));
        health.observe(true, REFUSED, Duration.ZERO);
        time.advance(LEASE.minusSeconds(1));
        health.observe(true, REFUSED, LEASE);
        assertThat(health.error()).isEmpty();
        time.advance(Duration.ofSeconds(1));
        health.observe(true, REFUSED, LEASE);
        assertThat(health.error()).isEqualTo(REFUSED);
        health.observe(true, Optional.empty(), LEASE);
        assertThat(health.error()).isEmpty();
    }
}
