package dev.highlander.controlplane.controllers.garbage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** The garbage collector's decision for one object, made without I/O. */
sealed interface GarbageAction {
    /** Do nothing. */
    record Keep() implements GarbageAction {}

    /** Replace the owner references, dropping those to deleted or terminating owners. */
    record SetOwners(GraphNode item, List<GraphNode.Owner> owners) implements GarbageAction {}

    /**
     * Delete the object.
     *
     * @param policy the propagation policy: {@code Background}, {@code Foreground} or {@code Orphan}
     * @param unblock dependents whose blockOwnerDeletion must be cleared first, to break a cycle
     */
    record Delete(GraphNode item, String policy, List<GraphNode> unblock) implements GarbageAction {}

    /** Remove the dependents' owner references, then the {@code orphan} finalizer. */
    record OrphanDependents(GraphNode item, List<GraphNode> dependents) implements GarbageAction {}

    /** Remove the {@code foregroundDeletion} finalizer, because no dependent blocks any more. */
    record Release(GraphNode item) implements GarbageAction {}

    /** Wait for the blocking dependents, and enqueue them. */
    record Await(GraphNode item, List<GraphNode> blocking) implements GarbageAction {}

    /** The state of a referenced owner. */
    enum OwnerState {
        /** The owner exists. */
        EXISTS,
        /** The owner is in foreground deletion. */
        WAITING,
        /** The owner no longer exists. */
        ABSENT,
        /**
         * The reference is invalid, because the owner is namespaced and the dependent is not in its namespace. The
         * dependent is kept, to be safe.
         */
        INVALID
    }

    /**
     * Decides what to do with an object.
     *
     * @param dependents the objects that name it as an owner
     * @param inCycle whether a blocking dependent transitively waits for this object; such a dependent is ignored, to
     *     avoid a deadlock
     * @param ownerState looks up an owner's state; called only if needed
     */
    static GarbageAction decide(GraphNode item, List<GraphNode> dependents, Predicate<GraphNode> inCycle,
            Function<GraphNode.Owner, OwnerState> ownerState) {
        if (item.orphansDependents()) {
            return new OrphanDependents(item, dependents);
        }
        if (item.waitsForDependents()) {
            List<GraphNode> blocking = dependents.stream().filter(one -> one.blocks(item.uid()))
                    .filter(inCycle.negate())
                    .toList();
            return blocking.isEmpty() ? new Release(item) : new Await(item, blocking);
        }
        if (item.deleting() || item.owners().isEmpty()) {
            return new Keep();
        }
        List<GraphNode.Owner> solid = new ArrayList<>();
        List<GraphNode.Owner> waiting = new ArrayList<>();
        for (GraphNode.Owner owner : item.owners()) {
            switch (ownerState.apply(owner)) {
                case EXISTS, INVALID -> solid.add(owner);
                case WAITING -> waiting.add(owner);
                case ABSENT -> {
                }
            }
        }
        if (!solid.isEmpty()) {
            return solid.size() == item.owners().size() ? new Keep() : new SetOwners(item, List.copyOf(solid));
        }
        if (!waiting.isEmpty() && !dependents.isEmpty()) {
            // An ownership cycle would deadlock, so unblock dependents that are themselves in foreground deletion.
            List<GraphNode> unblock = dependents.stream().filter(GraphNode::waitsForDependents)
                    .filter(one -> one.blocks(item.uid())).toList();
            return new Delete(item, "Foreground", unblock);
        }
        return new Delete(item, policy(item), List.of());
    }

    /** Derives the propagation policy from finalizers that were set before the deletion. */
    private static String policy(GraphNode item) {
        if (item.finalizers().contains(GraphNode.ORPHAN)) {
            return "Orphan";
        }
        return item.finalizers().contains(GraphNode.FOREGROUND) ? "Foreground" : "Background";
    }
}
