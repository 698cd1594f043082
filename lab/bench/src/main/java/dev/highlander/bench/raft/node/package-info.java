/**
 * Runs Raft nodes as child processes, for benchmarks and fault injection.
 *
 * <p>{@link dev.highlander.bench.raft.node.RaftNodeProgram} is the child's main class, driven by a line protocol.
 * {@link dev.highlander.bench.raft.node.RaftProcess} controls one child, and
 * {@link dev.highlander.bench.raft.node.RaftProcesses} a group. Timestamps come from the monotonic clock, which is
 * comparable between the processes of one Linux host.
 */
@NullMarked
package dev.highlander.bench.raft.node;

import org.jspecify.annotations.NullMarked;
