package dev.highlander.controlplane.apiserver;

import dev.highlander.controlplane.apiserver.internal.allocation.AddressClaims;
import dev.highlander.controlplane.apiserver.objects.ChangeLoop;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the {@link AddressClaims} that this server has seen for their whole TTL. No clocks of different servers are compared. */
final class AbandonedClaims implements ChangeLoop.Task {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedClaims.class);

    private final Store store;
    private final TimeSource time;
    private Map<Revision, Long> firstSeen = Map.of();

    private AbandonedClaims(Store store, TimeSource time) {
        this.store = store;
        this.time = time;
    }

    /** Runs until it is closed. */
    static ChangeLoop follow(Store store, TimeSource time) {
        return ChangeLoop.start("abandoned-claims", store, AddressClaims.COLLECTION, new AbandonedClaims(store, time));
    }

    @Override
    public Duration run() {
        Map<Revision, Long> present = new HashMap<>();
        for (Entry claim : store.view().range(Range.collection(AddressClaims.COLLECTION))) {
            long since = firstSeen.getOrDefault(claim.modified(), time.nanos());
            present.put(claim.modified(), since);
            if (time.since(since).compareTo(AddressClaims.TTL) >= 0) {
                LOG.info("event=address-claim-expired value={}", claim.key().name());
                // The store logs its outage, and the next run tries again.
                var _ = store.commit(Change.delete(claim.key(), claim.modified()));
            }
        }
        firstSeen = present;
        return present.isEmpty() ? Duration.ofHours(1) : Duration.ofSeconds(1);
    }
}
