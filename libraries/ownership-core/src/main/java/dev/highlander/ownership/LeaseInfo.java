package dev.highlander.ownership;

import java.time.Duration;

/**
 * Who held a lease when the store was read. It may be out of date at once, so use it for display and never as
 * permission to act.
 *
 * @param lease the lease's name
 * @param holder who holds it
 * @param epoch the holder's fencing token
 * @param remaining the time until it expires unless it is renewed, by the store's clock
 * @param local whether this process is the holder
 */
public record LeaseInfo(LeaseName lease, HolderId holder, Epoch epoch, Duration remaining, boolean local) {}
