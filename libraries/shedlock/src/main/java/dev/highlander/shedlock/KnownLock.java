package dev.highlander.shedlock;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import java.time.Instant;

/**
 * The last known state of a lock, which a provider uses to detect that the store has lost data.
 *
 * @param epoch the highest epoch that the provider has seen
 * @param lockedUntil how long the holder of that epoch may rely on the lock, by ShedLock's clock
 */
record KnownLock(LeaseName lease, Epoch epoch, Instant lockedUntil) {
    /** The newer of the two; for one epoch, what was learned later. */
    KnownLock then(KnownLock later) {
        return epoch.isAfter(later.epoch) ? this : later;
    }
}
