package dev.highlander.ownership.internal;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Grants nothing for one lease after a replica has become the primary. The replica may lack the latest grants and renewals, so a lease that
 * looks free there may have a holder until one TTL after the failover. Renewals go on: who sends one is within its deadline.
 *
 * @param elapsed at most the time since the failover, taken before the batch is sent
 */
public record FailoverWait(Duration elapsed) {
    /** Leases of days serve as records or as ShedLock's upper bounds, and must not be refused for as long. */
    public static final Duration LONGEST = Duration.ofMinutes(5);
    /** For a server that has had no failover. */
    public static final FailoverWait NONE = new FailoverWait(LONGEST);
    /** A free lease appears to be reserved for this name. */
    private static final String SUCCESSOR = "failover";

    /**
     * The batch to send instead, in which each acquisition that has to wait is a read. So is a release before it of the same lease: who
     * exchanges one grant for another must not end up with neither.
     */
    public List<LeaseRequest> restrict(List<LeaseRequest> batch) {
        if (elapsed.compareTo(LONGEST) >= 0) {
            return batch;
        }
        List<LeaseRequest> restricted = new ArrayList<>(batch);
        Set<LeaseName> refused = new HashSet<>();
        for (int i = batch.size() - 1; i >= 0; i--) {
            LeaseRequest request = batch.get(i);
            if ((request instanceof LeaseRequest.Acquire acquire && remaining(acquire).isPositive())
                    || (request instanceof LeaseRequest.Release && refused.contains(request.lease()))) {
                refused.add(request.lease());
                restricted.set(i, new LeaseRequest.Read(request.lease()));
            }
        }
        return restricted;
    }

    /** The response to a request of the original batch, given the store's response to what was sent in its place. */
    public LeaseAnswer answer(LeaseRequest request, LeaseAnswer response) {
        if (!(response instanceof LeaseAnswer.State(Lease lease))) {
            return response;
        }
        if (request instanceof LeaseRequest.Acquire acquire) {
            // The latest epoch may be the asking claim's own, from a grant whose response was lost. It must not take that for another's.
            return new LeaseAnswer.Held(lease.isFree() || acquire.holder().equals(lease.holder())
                    ? new Lease(lease.name(), Epoch.NONE, null, SUCCESSOR, remaining(acquire))
                    : lease);
        }
        return request instanceof LeaseRequest.Release ? new LeaseAnswer.Released(false) : response;
    }

    private Duration remaining(LeaseRequest.Acquire acquire) {
        return (acquire.ttl().compareTo(LONGEST) < 0 ? acquire.ttl() : LONGEST).minus(elapsed);
    }
}
