package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Models the client side of the Kubernetes Lease protocol. The server provides only compare-and-swap, and knows nothing
 * about expiry.
 * <ol>
 * <li>A client records when it first observed a record, by its own monotonic clock. The lease has expired once the
 *     record has stayed unchanged for the lease's duration. The write preceded the observation, so the holder's
 *     deadline comes first. As in {@code client-go}, clocks are never compared, and the record's timestamps are
 *     ignored.
 * <li>Any different record restarts the timer, even a stale one that arrives late. That can delay a takeover, but is
 *     always safe.
 * <li>Every write has a resourceVersion precondition. After a conflict, the client rereads the record and decides
 *     again.
 * <li>Every extension is a write, even for a retried acquisition, because other clients count from the last change that
 *     they see.
 * <li>A cached record is enough to attempt a write, but only a fresh read can show that a lease is lost.
 * </ol>
 */
public class KubernetesProtocol {
    private final Map<LeaseName, Observation> observations = new HashMap<>();

    KubernetesProtocol() {}

    /**
     * A record, and when the client first observed it.
     *
     * @param since a reading of the client's monotonic clock
     */
    record Observation(LeaseObject object, long since) {}

    /** What to do next. */
    sealed interface Step {
        /** Respond without a write. */
        record Respond(LeaseAnswer answer) implements Step {}

        /**
         * Attempt a write, conditional on the object's resourceVersion.
         *
         * @param answer the response if the write succeeds
         */
        record Try(LeaseObject object, LeaseAnswer answer) implements Step {}
    }

    /** Records an object from a read, a write or a watch event. */
    Observation observe(LeaseObject seen, long now) {
        Observation known = observations.get(seen.lease());
        if (known != null && known.object.equals(seen)) {
            return known;
        }
        Observation first = new Observation(seen, now);
        observations.put(seen.lease(), first);
        return first;
    }

    /**
     * The cached record, if it belongs to the requesting holder, which may then write without reading first; otherwise
     * null.
     */
    @Nullable
    Observation remembered(LeaseRequest request) {
        Observation known = observations.get(request.lease());
        boolean ours = known != null && switch (request) {
            case LeaseRequest.Renew renew -> known.object.belongsTo(renew.holder(), renew.epoch());
            case LeaseRequest.Release release -> known.object.belongsTo(release.holder(), release.epoch());
            case LeaseRequest.Acquire _,LeaseRequest.Read _,LeaseRequest.Advance _ -> false;
        };
        return ours ? known : null;
    }

    /**
     * Decides how to handle a request.
     *
     * @param seen the record, freshly read or cached
     * @param now the monotonic time
     * @param wall the wall clock time, for display only
     */
    Step decide(LeaseRequest request, Observation seen, long now, long wall) {
        return switch (request) {
            case LeaseRequest.Acquire acquire -> acquire(acquire, seen, now, wall);
            case LeaseRequest.Renew renew -> renew(renew, seen, now, wall);
            case LeaseRequest.Release release -> release(release, seen);
            case LeaseRequest.Read _ -> new Step.Respond(new LeaseAnswer.State(lease(seen, now)));
            case LeaseRequest.Advance advance -> advance(advance, seen, now);
        };
    }

    Step acquire(LeaseRequest.Acquire request, Observation seen, long now, long wall) {
        LeaseObject object = seen.object;
        HolderId holder = request.holder();
        if (holder.equals(object.holder())) {
            return object.released()
                    ? new Step.Respond(new LeaseAnswer.Spent(lease(seen, now)))
                    : new Step.Try(object.heldBy(holder, object.transitions(), request.ttl(), wall),
                            new LeaseAnswer.Granted(object.transitions()));
        }
        boolean kept = object.released() && object.successor() != null && !object.successor().equals(holder.name());
        if ((object.isHeld() || kept) && !isExpired(request, seen, now, wall)) {
            return new Step.Respond(new LeaseAnswer.Held(lease(seen, now)));
        }
        Epoch epoch = nextEpoch(request, object);
        return new Step.Try(object.heldBy(holder, epoch, request.ttl(), wall), new LeaseAnswer.Granted(epoch));
    }

    Step renew(LeaseRequest.Renew request, Observation seen, long now, long wall) {
        LeaseObject object = seen.object;
        return object.belongsTo(request.holder(), request.epoch())
                ? new Step.Try(object.heldBy(request.holder(), request.epoch(), request.ttl(), wall),
                        new LeaseAnswer.Renewed())
                : new Step.Respond(new LeaseAnswer.Lost(lease(seen, now)));
    }

    private static Step release(LeaseRequest.Release request, Observation seen) {
        LeaseObject object = seen.object;
        return object.belongsTo(request.holder(), request.epoch())
                ? new Step.Try(
                        object.givenBack(object.transitions(), request.successor(), request.successorGracePeriod()),
                        new LeaseAnswer.Released(true))
                : new Step.Respond(new LeaseAnswer.Released(false));
    }

    private static Step advance(LeaseRequest.Advance request, Observation seen, long now) {
        LeaseObject object = seen.object;
        if (!request.atLeast().isAfter(object.transitions())) {
            return new Step.Respond(new LeaseAnswer.State(lease(seen, now)));
        }
        LeaseObject raised = object.givenBack(request.atLeast(), null, Duration.ZERO);
        return new Step.Try(raised, new LeaseAnswer.State(lease(new Observation(raised, now), now)));
    }

    /** Whether the record has been unchanged for its own duration, by the client's monotonic clock. */
    boolean isExpired(LeaseRequest.Acquire request, Observation seen, long now, long wall) {
        return now - seen.since >= seen.object.duration().toNanos();
    }

    Epoch nextEpoch(LeaseRequest.Acquire request, LeaseObject object) {
        return object.transitions().next();
    }

    /** The resourceVersion that a write requires. */
    long precondition(LeaseObject object) {
        return object.resourceVersion();
    }

    /** Whether a conflict makes the client reread the record and retry. */
    boolean retriesConflicts() {
        return true;
    }

    private static Lease lease(Observation seen, long now) {
        LeaseObject object = seen.object;
        long remaining = Math.max(0, object.duration().toNanos() - (now - seen.since));
        HolderId holder = object.isHeld() && remaining > 0 ? object.holder() : null;
        String successor = object.released() && remaining > 0 ? object.successor() : null;
        return new Lease(object.lease(), object.transitions(), holder, successor,
                holder == null && successor == null ? Duration.ZERO : Duration.ofNanos(remaining));
    }
}
