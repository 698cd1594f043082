/**
 * Leases without an external store: the processes form a Raft group. Start with
 * {@link dev.highlander.ownership.raft.RaftNode}.
 */
@NullMarked
@Supported
package dev.highlander.ownership.raft;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;
