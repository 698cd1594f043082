package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;

/**
 * Defines a database's atomic operations on a lease record. Times are nanoseconds of the server's wall clock.
 *
 * @param <R> the mutable record stored for each lease
 */
abstract class ServerRules<R> {
    /** The record of a lease that was never held. */
    abstract R untouched(LeaseName lease);

    /** Copies a record for replication. */
    abstract R copy(R kept);

    /**
     * Executes one request.
     *
     * @param session the caller's session
     */
    LeaseAnswer apply(R kept, LeaseRequest request, long now, Session session) {
        return switch (request) {
            case LeaseRequest.Acquire acquire -> acquire(kept, acquire, now, session);
            case LeaseRequest.Renew renew -> renew(kept, renew, now, session);
            case LeaseRequest.Release release -> release(kept, release, now, session);
            case LeaseRequest.Read _ -> new LeaseAnswer.State(read(kept, now));
            case LeaseRequest.Advance advance -> advance(kept, advance, now);
        };
    }

    abstract LeaseAnswer acquire(R kept, LeaseRequest.Acquire request, long now, Session session);

    abstract LeaseAnswer renew(R kept, LeaseRequest.Renew request, long now, Session session);

    abstract LeaseAnswer release(R kept, LeaseRequest.Release request, long now, Session session);

    abstract LeaseAnswer advance(R kept, LeaseRequest.Advance request, long now);

    abstract Lease read(R kept, long now);

    /** Whether leases are bound to sessions. If so, candidates are notified when a session ends. */
    abstract boolean bindsSessions();

    /** Rebinds a lease from a process's old session to its new one. */
    void moved(R kept, Session from, Session to, long now) {}

    /** Whether reads also wait for the replication of the data that they return. */
    abstract boolean readsWhatIsReplicated();
}
