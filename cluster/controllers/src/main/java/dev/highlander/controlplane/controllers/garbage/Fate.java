package dev.highlander.controlplane.controllers.garbage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** The garbage collector's decision for one object, made without I/O. */
sealed interface Fate {
    /** Do nothing. */
    record Keep() implements Fate {}

    /** Replace the owner references, dropping those to deleted or terminating owners. */
    record Reown(Item item, List<Item.Owner> owners) implements Fate {}

    /**
     * Delete the object.
     *
     * @param policy the propagation policy: {@code Background}, {@code Foreground} or {@code Orphan}
     * @param unblock dependents whose blockOwnerDeletion must be cleared first, to break a cycle
     */
    record Delete(Item item, String policy, List<Item> unblock) implements Fate {}

    /** Remove the dependents' owner references, then the {@code orphan} finalizer. */
    record LetGo(Item item, List<Item> dependents) implements Fate {}

    /** Remove the {@code foregroundDeletion} finalizer, because no dependent blocks any more. */
    record Release(Item item) implements Fate {}

    /** Wait for the blocking dependents, and enqueue them. */
    record Await(Item item, List<Item> blocking) implements Fate {}

    /** The state of a referenced owner. */
    enum Standing {
        /** The owner exists. */
        SOLID,
        /** The owner is in foreground deletion. */
        WAITING,
        /** The owner no longer exists. */
        ABSENT,
        /**
         * The reference is invalid, because the owner is namespaced and the dependent is not in its namespace. The
         * dependent is kept, to be safe.
         */
        IMPOSSIBLE
    }

    /**
     * Decides what to do with an object.
     *
     * @param dependents the objects that name it as an owner
     * @param circle whether a blocking dependent transitively waits for this object; such a dependent is ignored, to
     *     avoid a deadlock
     * @param standing looks up an owner's state; called only if needed
     */
    static Fate decide(Item item, List<Item> dependents, Predicate<Item> circle,
            Function<Item.Owner, Standing> standing) {
        if (item.orphansDependents()) {
            return new LetGo(item, dependents);
        }
        if (item.waitsForDependents()) {
            List<Item> blocking = dependents.stream().filter(one -> one.blocks(item.uid())).filter(circle.negate())
                    .toList();
            return blocking.isEmpty() ? new Release(item) : new Await(item, blocking);
        }
        if (item.deleting() || item.owners().isEmpty()) {
            return new Keep();
        }
        List<Item.Owner> solid = new ArrayList<>();
        List<Item.Owner> waiting = new ArrayList<>();
        for (Item.Owner owner : item.owners()) {
            switch (standing.apply(owner)) {
                case SOLID, IMPOSSIBLE -> solid.add(owner);
                case WAITING -> waiting.add(owner);
                case ABSENT -> {
                }
            }
        }
        if (!solid.isEmpty()) {
            return solid.size() == item.owners().size() ? new Keep() : new Reown(item, List.copyOf(solid));
        }
        if (!waiting.isEmpty() && !dependents.isEmpty()) {
            // An ownership cycle would deadlock, so unblock dependents that are themselves in foreground deletion.
            List<Item> unblock = dependents.stream().filter(Item::waitsForDependents)
                    .filter(one -> one.blocks(item.uid())).toList();
            return new Delete(item, "Foreground", unblock);
        }
        return new Delete(item, policy(item), List.of());
    }

    /** Derives the propagation policy from finalizers that were set before the deletion. */
    private static String policy(Item item) {
        if (item.finalizers().contains(Item.ORPHAN)) {
            return "Orphan";
        }
        return item.finalizers().contains(Item.FOREGROUND) ? "Foreground" : "Background";
    }
}
