/**
 * The Raft benchmark: the write outage after a leader's crash or transfer, an idle node's CPU and memory, and write
 * throughput compared with etcd.
 *
 * <p>It takes {@link dev.highlander.bench.raft.RaftBenchOptions} and produces a
 * {@link dev.highlander.bench.raft.RaftReport}. Each node is a child process (see {@code raft.node}).
 */
@NullMarked
package dev.highlander.bench.raft;

import org.jspecify.annotations.NullMarked;
