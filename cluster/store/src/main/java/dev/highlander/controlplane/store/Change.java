package dev.highlander.controlplane.store;

import org.jspecify.annotations.Nullable;

/**
 * A compare-and-swap on one key.
 *
 * @param key the key
 * @param expected the precondition
 * @param next the new document, or null to delete the key
 */
public record Change(Key key, Expectation expected, @Nullable Document next) {
    /** Rejects a deletion without an expected revision. */
    public Change {
        if (next == null && expected instanceof Expectation.Absent) {
            throw new IllegalArgumentException("the deletion of " + key + " must say which revision it deletes");
        }
    }

    /** Creates a key if it does not exist. */
    public static Change create(Key key, Document document) {
        return new Change(key, new Expectation.Absent(), document);
    }

    /** Replaces a key's document if it was last modified at {@code read}. */
    public static Change update(Key key, Revision read, Document document) {
        return new Change(key, new Expectation.At(read), document);
    }

    /** Deletes a key if it was last modified at {@code read}. */
    public static Change delete(Key key, Revision read) {
        return new Change(key, new Expectation.At(read), null);
    }
}
