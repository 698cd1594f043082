package dev.highlander.reconcile.informer;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Cuts {@code metadata.managedFields} out of a watch event before it is parsed. Of a running pod they are the greater part, nobody reads
 * them here, and they name fields by what is unique ({@code k:{"ip":"10.0.0.7"}}), for each of which a parser copies its table of names.
 */
final class FieldOwners {
    private static final byte[] KEY = "\"managedFields\":[".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] METADATA = "\"metadata\":".getBytes(StandardCharsets.US_ASCII);
    /** How many braces are open within the metadata of an event's object. */
    private static final int DEPTH_IN_EVENT = 3;

    private FieldOwners() {}

    /**
     * A copy of an event without them; a copy of all of it if it has none, or is not written as API servers write, without spaces.
     *
     * @param bytes hold the event, a whole JSON object; not changed
     */
    static byte[] cut(byte[] bytes, int offset, int length) {
        return cut(bytes, offset, length, DEPTH_IN_EVENT);
    }

    /** The same for an object by itself. */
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
        // One of the commas beside it goes too.
        int from = bytes[key - 1] == ',' ? key - 1 : key;
        int to = from == key && bytes[end] == ',' ? end + 1 : end;
        byte[] rest = new byte[from - offset + limit - to];
        System.arraycopy(bytes, offset, rest, 0, from - offset);
        System.arraycopy(bytes, to, rest, from - offset, limit - to);
        return rest;
    }

    /** Where the key stands in the object's own metadata; -1 if it does not. */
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

    /** Just after the bracket that closes the one at a place. */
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
