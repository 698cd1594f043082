package dev.highlander.workloads.guard.internal;

import dev.highlander.guard.internal.rollout.BlockedRollout;

/** The labels on which {@code inject} and the controller agree. */
public final class InjectedMarks {
    /** With the value {@code true} on an injected object, its pods and its agent's rights. */
    public static final String INJECTED = BlockedRollout.INJECTED;
    /** With the value {@code true} on a pod that marks a lost node. Injected pods prefer nodes without one. */
    public static final String LOST_NODE = "highlander.plexobject.io/lost-node";

    private InjectedMarks() {}
}
