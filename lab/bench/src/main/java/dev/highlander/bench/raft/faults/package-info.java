/**
 * The Raft fault suite. It injects process, network, disk and clock faults into real nodes while clients read and
 * write, and checks the recorded history against Raft's guarantees.
 *
 * <p>It produces a {@link dev.highlander.bench.raft.faults.RaftFaultReport}, and saves the history of each failed run.
 */
@NullMarked
package dev.highlander.bench.raft.faults;

import org.jspecify.annotations.NullMarked;
