package dev.highlander.ownership;

import java.time.Duration;

/**
 * A lease's holder at the time of a read. It may be stale at once, so never use it as permission to act.
 *
 * @param lease the lease's name
 * @param holder the holder
 * @param epoch the holder's fencing token
 * @param remaining the time until the lease expires, by the store's clock
 * @param here whether this process was the holder when the response arrived
 * @deprecated use {@link LeaseInfo}
 */
@Deprecated(since = "0.3.0")
public record Holding(LeaseName lease, HolderId holder, Epoch epoch, Duration remaining, boolean here) {}
