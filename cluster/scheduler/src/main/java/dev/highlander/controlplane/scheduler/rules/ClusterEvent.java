package dev.highlander.controlplane.scheduler.rules;

/** A change of the cluster that may let a pod in that fitted nowhere. */
public enum ClusterEvent {
    /** A node came or changed, or has more room: it may take by itself what it refused. */
    ROOM,
    /** Nodes came, went or changed, and with them the places that they make up. */
    NODES,
    /** A pod was placed, left its node, began to end, or has other labels. */
    PODS,
    /** A namespace's labels changed. */
    NAMESPACES,
    /** A claim, a volume or a storage class changed. */
    STORAGE
}
