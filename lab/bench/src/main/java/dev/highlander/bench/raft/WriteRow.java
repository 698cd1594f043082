package dev.highlander.bench.raft;

import dev.highlander.bench.raft.node.WriteLoad;

/**
 * The results of one replicated write measurement.
 *
 * @param system the system's name and version
 * @param storage where the log is: memory or disk
 * @param tls whether the nodes and any remote clients use mTLS
 * @param through where the clients run, and which node they use
 * @param clients the number of clients, each with one write in flight
 * @param warm whether it was measured after {@link RaftBenchOptions#warmUpWrites}
 * @param figures the throughput and latencies
 */
public record WriteRow(String system, String storage, boolean tls, String through, int clients, boolean warm,
        WriteLoad.Figures figures) {

    String state() {
        return warm ? "warm" : "cold";
    }
}
