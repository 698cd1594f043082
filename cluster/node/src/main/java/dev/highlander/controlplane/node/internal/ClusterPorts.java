package dev.highlander.controlplane.node.internal;

/**
 * When a node binds port 443 of the API server's cluster IP, and port 53 of the cluster DNS. While it has them, no other
 * program of the machine can listen on those ports at all addresses, as nginx and dnsmasq do.
 */
public enum ClusterPorts {
    /** At once. A port that is taken is tried again until it is free. */
    AT_START,
    /** Before the first pod that is no host program. A port that another program has is left to that program. */
    ON_DEMAND,
    NEVER
}
