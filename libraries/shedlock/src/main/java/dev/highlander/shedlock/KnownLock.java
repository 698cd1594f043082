package dev.highlander.shedlock;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import java.time.Instant;

/**
 * What a provider last learned about a lock, by which it tells that the store has lost data.
 *
 * @param epoch the highest that it has seen
 * @param lockedUntil how long the holder of that epoch may rely on the lock, by ShedLock's clock
 */
record KnownLock(LeaseName lease, Epoch epoch, Instant lockedUntil) {
    /** The newer of the two; for one epoch, what was learned later. */
    KnownLock then(KnownLock later) {
        return epoch.isAfter(later.epoch) ? this : later;
    }
}
