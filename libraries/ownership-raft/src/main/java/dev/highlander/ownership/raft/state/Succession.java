package dev.highlander.ownership.raft.state;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;

/**
 * A past change of a lease's owner.
 *
 * @param lease the lease's name
 * @param epoch the new owner's epoch
 * @param holder the new owner
 * @param wallMillis the time of the grant by the leader's wall clock, in Unix milliseconds
 */
public record Succession(LeaseName lease, Epoch epoch, HolderId holder, long wallMillis) {}
