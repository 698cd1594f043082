package dev.highlander.controlplane.store;

import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the store at one revision. It never blocks and stays valid indefinitely. */
public interface View {
    Revision revision();

    /** Returns the key's entry, or null if it does not exist. */
    @Nullable
    Entry get(Key key);

    /** The entries of a range in key order. */
    Iterable<Entry> range(Range range);

    /** The entries of a range in key order that come after a key (which need not exist). */
    Iterable<Entry> rangeAfter(Range range, Key after);

    /** How many entries a range holds; in time logarithmic in the store's size. */
    long count(Range range);
}
