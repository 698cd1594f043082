package dev.highlander.controlplane.apiserver.kinds;

/** Whether a resource is namespaced or cluster-scoped. */
public enum Scope {
    NAMESPACED,
    CLUSTER
}
