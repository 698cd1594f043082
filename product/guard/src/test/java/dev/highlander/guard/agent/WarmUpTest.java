package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    @Test
    void theWarmUpAcquiresAndReleasesALease() throws IOException {
        LeaseRecord left = WarmUp.run(Duration.ofSeconds(15), new ManualTime(), InstantSource.fixed(Instant.EPOCH));

        assertThat(left.epoch()).isEqualTo(1);
        assertThat(left.get(Field.CAUSE)).isEqualTo("released");
    }
}
