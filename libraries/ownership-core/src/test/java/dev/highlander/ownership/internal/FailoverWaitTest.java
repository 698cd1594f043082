package dev.highlander.ownership.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverWaitTest {
    private static final LeaseName LEASE = LeaseName.of("lease");
    private static final HolderId ANN = HolderId.of("ann", "1");
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final LeaseRequest ACQUIRE = new LeaseRequest.Acquire(LEASE, ANN, TTL);
    private static final LeaseRequest RELEASE = new LeaseRequest.Release(LEASE, ANN, new Epoch(1), null, Duration.ZERO);
    private static final LeaseRequest READ = new LeaseRequest.Read(LEASE);

    private final FailoverWait early = new FailoverWait(Duration.ofSeconds(5));

    @Test
    void aFreeLeaseIsReservedForTheRestOfOneTtl() {
        assertThat(early.restrict(List.of(ACQUIRE))).containsExactly(READ);
        assertThat(early.answer(ACQUIRE, new LeaseAnswer.State(Lease.untouched(LEASE))))
                .isEqualTo(
                        new LeaseAnswer.Held(new Lease(LEASE, Epoch.NONE, null, "failover", Duration.ofSeconds(10))));
        assertThat(new FailoverWait(TTL).restrict(List.of(ACQUIRE))).containsExactly(ACQUIRE);
    }

    @Test
    void holdersRenewAndReleaseButDoNotExchangeAGrantForNothing() {
        LeaseRequest renew = new LeaseRequest.Renew(LEASE, ANN, new Epoch(1), TTL);
        assertThat(early.restrict(List.of(renew, RELEASE))).containsExactly(renew, RELEASE);
        assertThat(early.restrict(List.of(RELEASE, ACQUIRE))).containsExactly(READ, READ);
    }
}
