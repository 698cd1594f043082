package dev.highlander.reconcile.informer;

/** A shard of a collection: a subset of its objects that is defined by their UIDs alone. Immutable. */
public interface Part {
    /** Returns a {@code shardSelector} (KEP-5866) for this shard. It may select a superset. */
    String selector();

    /** Returns whether the object with this UID belongs to the shard. */
    boolean has(String uid);

    /** Returns the set difference, or null if it is empty. */
    @org.jspecify.annotations.Nullable
    Part minus(Part other);
}
