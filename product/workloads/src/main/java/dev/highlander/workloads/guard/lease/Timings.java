package dev.highlander.workloads.guard.lease;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The leader's waits and polls in a failover. None of them decides when a lease has expired. */
public final class Timings {
    /** For how long new pods avoid a node that lost a lease; by then Kubernetes has tainted it if it is still away. */
    public static final Duration AVOIDANCE = Duration.ofMinutes(2);
    /** For how long after an outage a silent node may only be late: Kubernetes' own clients back off for up to a minute. */
    public static final Duration RECOVERY = Duration.ofMinutes(2);
    /** Nodes that lose the API server together are marked silent up to a heartbeat and a check of the node controller apart: 15 s. */
    public static final Duration SETTLING = Duration.ofSeconds(20);
    /** A detach without an error is reported after this long, unless the catalogue expects another time. */
    public static final Duration SLOW_DETACH = Duration.ofSeconds(30);
    /** A kubelet reports its mounts every 10 s. Before its first report, a missing entry is only the leader's own edit. */
    public static final Duration MOUNTS_REPORTED = Duration.ofSeconds(15);
    /** The poll while a kubelet may either unmount or miss its heartbeat, and while a pod is held back for a detach. */
    public static final Duration UNMOUNT_POLL = Duration.ofMillis(500);
    /** The poll while a failover is blocked. */
    public static final Duration SLOW_POLL = Duration.ofSeconds(5);

    private Timings() {}

    /** For how long a renewal that was seen spares the leader a read. */
    public static Duration trust(Duration lease) {
        return lease.dividedBy(2);
    }

    /** With this little of its lease left, a holder counts as silent. Reads that fail for as long count as an outage. */
    public static Duration lastThird(Duration lease) {
        return lease.dividedBy(3);
    }

    /** How often a quiet Lease is read. */
    public static Duration leasePoll(Duration lease) {
        return Collections.min(List.of(lease.dividedBy(15), Duration.ofSeconds(2)));
    }

    /** How often a leader that hears no heartbeats asks the witnesses. */
    public static Duration witnessPoll(Duration lease) {
        return lease.dividedBy(6);
    }
}
