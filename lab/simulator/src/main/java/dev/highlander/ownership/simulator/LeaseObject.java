package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Models a {@code coordination.k8s.io/v1} Lease. The real store keeps the extra fields in annotations.
 *
 * @param lease its name
 * @param resourceVersion changes with each write; 0 if the object does not exist
 * @param holder {@code holderIdentity}, which is kept after a release; null if it was never held
 * @param released whether that holder has released it
 * @param transitions {@code leaseTransitions}, used as the epoch
 * @param duration {@code leaseDurationSeconds}, counted from when a client first observes this record; after a release,
 *     how long the lease is reserved for the successor
 * @param renewTime {@code renewTime} by the writer's wall clock, in nanoseconds; correct clients ignore it
 * @param successor the candidate for which it is reserved; null if none
 */
record LeaseObject(LeaseName lease, long resourceVersion, @Nullable HolderId holder, boolean released,
        Epoch transitions, Duration duration, long renewTime, @Nullable String successor) {
    static LeaseObject absent(LeaseName lease) {
        return new LeaseObject(lease, 0, null, false, Epoch.NONE, Duration.ZERO, 0, null);
    }

    boolean isHeld() {
        return holder != null && !released;
    }

    boolean belongsTo(HolderId other, Epoch epoch) {
        return isHeld() && other.equals(holder) && epoch.equals(transitions);
    }

    LeaseObject heldBy(HolderId next, Epoch epoch, Duration ttl, long wall) {
        return new LeaseObject(lease, resourceVersion, next, false, epoch, ttl, wall, null);
    }

    LeaseObject givenBack(Epoch epoch, @Nullable String next, Duration courtesy) {
        return new LeaseObject(lease, resourceVersion, holder, true, epoch, courtesy, renewTime, next);
    }

    LeaseObject as(long version) {
        return new LeaseObject(lease, version, holder, released, transitions, duration, renewTime, successor);
    }
}
