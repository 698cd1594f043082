package dev.highlander.ownership.session;

import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreContract;
import dev.highlander.ownership.time.ManualTime;
import java.time.Duration;
import java.util.Random;

/** Whoever uses a store through sessions sees no difference. */
class SessionLeaseStoreContractTest extends LeaseStoreContract {
    private final ManualTime time = new ManualTime();
    private final LeaseStore store = new SessionLeaseStore(new InProcessLeaseStore(time), time, "pod-a", new Random(1),
            Duration.ZERO);

    @Override
    protected LeaseStore store() {
        return store;
    }

    @Override
    protected void pass(Duration duration) {
        time.pass(duration);
    }
}
