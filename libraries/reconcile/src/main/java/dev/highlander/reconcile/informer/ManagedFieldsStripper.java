package dev.highlander.reconcile.informer;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Strips {@code metadata.managedFields} from a watch event before it is parsed. They are most of a running pod's JSON
 * and are never used here. They also contain unique keys ({@code k:{"ip":"10.0.0.7"}}), each of which makes the parser
 * copy its symbol table.
 */
final class ManagedFieldsStripper {
    private static final byte[] KEY = "\"managedFields\":[".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] METADATA = "\"metadata\":".getBytes(StandardCharsets.US_ASCII);
    /** How many braces are open within the metadata of an event's object. */
    private static final int DEPTH_IN_EVENT = 3;

    private ManagedFieldsStripper() {}

    /**
     * Returns a copy of the event without managedFields. The copy is unchanged if there are none, or if the JSON is not
     * compact, as API servers write it.
     *
     * @param bytes contains the event, a complete JSON object; not modified
     */
    static byte[] cut(byte[] bytes, int offset, int length) {
        return cut(bytes, offset, length, DEPTH_IN_EVENT);
    }

    /** Strips managedFields from an object that is not wrapped in an event. */
    static byte[] cutFromObject(byte[] bytes) {
        return cut(bytes, 0, bytes.length, DEPTH_IN_EVENT - 1);
    }

    private static byte[] cut(byte[] bytes, int offset, int length, int metadataDepth) {
        int limit = offset + length;
        int key = find(bytes, offset, limit, metadataDepth);
        int end = key < 0 ? limit : end(bytes, key + KEY.length - 1, limit);
        if (end >= limit) {
            return Arrays.copyOfRange(bytes, offset, limit);
        }
        // Remove one adjacent comma too.
        int from = bytes[key - 1] == ',' ? key - 1 : key;
        int to = from == key && bytes[end] == ',' ? end + 1 : end;
        byte[] rest = new byte[from - offset + limit - to];
        System.arraycopy(bytes, offset, rest, 0, from - offset);
        System.arraycopy(bytes, to, rest, from - offset, limit - to);
        return rest;
    }

    /** Returns the offset of the key in the top-level object's metadata, or -1. */
    private static int find(byte[] bytes, int offset, int limit, int metadataDepth) {
        int depth = 0;
        boolean within = false;
        for (int i = offset; i < limit; i++) {
            switch (bytes[i]) {
                case '"' -> {
                    if (within && depth == metadataDepth && isAt(bytes, i, KEY)) {
                        return i;
                    }
                    i = closingQuote(bytes, i, limit);
                }
                case '{', '[' -> {
                    if (++depth == metadataDepth) {
                        within = isAt(bytes, i - METADATA.length, METADATA);
                    }
                }
                case '}', ']' -> {
                    if (depth-- == metadataDepth && within) {
                        return -1;
                    }
                }
                default -> {
                }
            }
        }
        return -1;
    }

    /** Returns the offset just after the bracket that matches the one at {@code opening}. */
    private static int end(byte[] bytes, int opening, int limit) {
        int depth = 0;
        for (int i = opening; i < limit; i++) {
            switch (bytes[i]) {
                case '"' -> i = closingQuote(bytes, i, limit);
                case '{', '[' -> depth++;
                case '}', ']' -> {
                    if (--depth == 0) {
                        return i + 1;
                    }
                }
                default -> {
                }
            }
        }
        return limit;
    }

    private static int closingQuote(byte[] bytes, int opening, int limit) {
        int i = opening + 1;
        while (i < limit && bytes[i] != '"') {
            i += bytes[i] == '\\' ? 2 : 1;
        }
        return i;
    }

    private static boolean isAt(byte[] bytes, int place, byte[] text) {
        return place >= 0 && place + text.length <= bytes.length
                && Arrays.equals(bytes, place, place + text.length, text, 0, text.length);
    }
}
