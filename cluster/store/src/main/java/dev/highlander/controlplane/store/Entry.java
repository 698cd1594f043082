package dev.highlander.controlplane.store;

import java.nio.charset.StandardCharsets;

/**
 * A stored document with its key and revisions, like etcd's {@code KeyValue}.
 *
 * @param key the key
 * @param created the revision at which the key was created
 * @param modified the revision of its last change
 * @param document the encoded object
 */
public record Entry(Key key, Revision created, Revision modified, Document document) {
    /** The whole encoded object with its revision in place; a new array at each call. */
    public byte[] bytes() {
        return bytesAt(modified);
    }

    /** The encoded object with another revision inserted, as a deletion event needs it. */
    public byte[] bytesAt(Revision revision) {
        byte[] digits = revision.toString().getBytes(StandardCharsets.US_ASCII);
        byte[] head = document.head();
        byte[] tail = document.tail();
        byte[] whole = new byte[head.length + digits.length + tail.length];
        System.arraycopy(head, 0, whole, 0, head.length);
        System.arraycopy(digits, 0, whole, head.length, digits.length);
        System.arraycopy(tail, 0, whole, head.length + digits.length, tail.length);
        return whole;
    }
}
