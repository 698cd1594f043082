package dev.highlander.reconcile.informer;

/** Some objects of a collection, told from the others by their uids alone. Immutable. */
public interface Part {
    /** How an API server is asked for it, in the grammar of {@code shardSelector} (KEP-5866); it may select others, too. */
    String selector();

    /** Whether an object belongs to it. */
    boolean has(String uid);

    /** What of this is not in the other; null if that is nothing. */
    @org.jspecify.annotations.Nullable
    Part minus(Part other);
}
