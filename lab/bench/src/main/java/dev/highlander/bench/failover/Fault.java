package dev.highlander.bench.failover;

import java.util.Locale;

/** The faults injected into guarded workloads, in the order in which they run. */
public enum Fault {
    /** The holder's agent gets SIGKILL. */
    AGENT_KILLED,
    /** The holder's agent gets SIGSTOP. */
    AGENT_FROZEN,
    /** The holder's pod is deleted without a grace period. */
    FORCE_DELETION,
    /** The Lease is deleted. */
    LEASE_DELETED,
    /** The only controller is killed, and then the agents of those holders that have a standby are frozen. */
    CONTROLLERS_DEAD,
    /** The workload's spec changes. */
    UPDATE,
    /** The holders' node is cordoned, and its pods are evicted. */
    DRAIN,
    /** The holders' node is partitioned, and its programs keep running. */
    NODE_CUT_OFF,
    /** All processes of the holders' node get SIGKILL. */
    NODE_KILLED,
    /** The kubelet of the holders' node gets SIGSTOP. */
    KUBELET_FROZEN,
    /** The API server is frozen for half a lease. */
    API_AWAY_BRIEFLY,
    /** The API server is frozen for one and a half leases. */
    API_AWAY_LONG,
    /** The API server and etcd are killed for the configured outage duration. */
    OUTAGE,
    /** During an outage, the holders' node is partitioned, and stays so after the API server returns. */
    OUTAGE_HOLDER_CUT,
    /** Like {@link #OUTAGE_HOLDER_CUT}, but for the node of the standbys, which act as witnesses. */
    OUTAGE_WITNESS_CUT,
    /** During an outage, the standbys' agents are killed and restarted. */
    OUTAGE_WITNESS_RESTART,
    /** During an outage, the holders' agents are killed and restarted. */
    OUTAGE_AGENT_RESTART;

    /** Its name in options and reports. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether the fault affects a whole node, so that all holders must first be moved there. */
    boolean hitsNode() {
        return this == DRAIN || this == NODE_CUT_OFF || this == NODE_KILLED || this == KUBELET_FROZEN
                || this == OUTAGE_HOLDER_CUT || this == OUTAGE_WITNESS_CUT;
    }

    /** Whether it would disturb the plain workloads, which wait for minutes on a node of their own. */
    boolean disturbsOthers() {
        return hitsNode() || this == API_AWAY_BRIEFLY || this == API_AWAY_LONG || this == OUTAGE
                || this == OUTAGE_WITNESS_RESTART || this == OUTAGE_AGENT_RESTART;
    }

    boolean isPlanned() {
        return this == UPDATE || this == DRAIN;
    }
}
