package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A second Lease, which nobody holds. It records the longest outage tolerance with which the first has ever listed witnesses, and so tells a Lease that was
 * deleted, whose holder may live on, from one that has not been created yet.
 */
public record Marker(LeaseObject object) {
    /** Zero if the Lease has never had witnesses, or if the marker was itself restored, as in a new namespace or cluster. */
    Duration tolerance() throws IOException {
        return object.read().filter(marker -> !marker.isRestored()).map(LeaseRecord::duration).orElse(Duration.ZERO);
    }

    /** Returns when the marker has at least this tolerance. */
    void raise(Duration tolerance) throws IOException {
        Optional<LeaseRecord> found = object.read();
        LeaseRecord stored = found.isPresent() ? found.get() : write(new LeaseRecord("", Map.of()).lasting(tolerance));
        LeaseRecord next = (stored.duration().compareTo(tolerance) < 0 ? stored.lasting(tolerance) : stored)
                .withOwnUid();
        if (!next.equals(stored)) {
            LeaseRecord _ = write(next);
        }
    }

    private LeaseRecord write(LeaseRecord record) throws IOException {
        return object.write(record)
                .orElseThrow(() -> new IOException("the Lease that records the outage tolerance has just changed"));
    }
}
