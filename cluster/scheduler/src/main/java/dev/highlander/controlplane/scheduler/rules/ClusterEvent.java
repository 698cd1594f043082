package dev.highlander.controlplane.scheduler.rules;

/** A cluster change that may make an unschedulable pod schedulable. */
public enum ClusterEvent {
    /** One node was added, changed or freed resources, so it may now pass the node-local filters. */
    ROOM,
    /** Nodes were added, removed or changed, which affects topology domains. */
    NODES,
    /** A pod was placed, removed or relabelled, or began terminating. */
    PODS,
    /** A namespace's labels changed. */
    NAMESPACES,
    /** A claim, a volume or a storage class changed. */
    STORAGE
}
