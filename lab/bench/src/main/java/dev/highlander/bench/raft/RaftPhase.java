package dev.highlander.bench.raft;

import java.util.Locale;

/** The phases of the Raft benchmark. */
public enum RaftPhase {
    /** The write outage after the leader is killed. */
    FAIL_OVER,
    /** The write outage during a leadership transfer. */
    TRANSFER,
    /** CPU and memory use without writes. */
    IDLE,
    /** Write throughput and latency. */
    WRITES;

    /** Its name on the command line. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
