package dev.highlander.controlplane.store;

/**
 * An encoded object, split where its revision (the resourceVersion) will be inserted, and its indexed fields. Neither
 * committing nor filtering has to parse it again.
 *
 * <p>The arrays are not copied and must not be modified.
 *
 * @param head the bytes before the revision's decimal digits
 * @param tail the bytes after them
 * @param index the fields that selectors and indexes use
 */
// Arrays on purpose: they go to sockets and disks without copying, and comparing by identity is enough.
@SuppressWarnings("ArrayRecordComponent")
public record Document(byte[] head, byte[] tail, Index index) {
    /** The size of head and tail in bytes. */
    public int size() {
        return head.length + tail.length;
    }
}
