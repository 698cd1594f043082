package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Key;

/**
 * What stands for a key in the log: 64 bits by FNV-1a (Fowler, Noll and Vo) over the UTF-16 units of collection, namespace and
 * name, with a zero after each.
 *
 * <p>All servers, of whatever version, must agree on it. Two keys with the same hash do no harm: a change of one then counts as a
 * change of the other, and whoever lost against it looks again.
 */
final class KeyHash {
    private static final long BASIS = 0xCBF29CE484222325L;
    private static final long PRIME = 0x100000001B3L;

    private KeyHash() {}

    static long of(Key key) {
        return add(add(add(BASIS, key.collection()), key.namespace()), key.name());
    }

    private static long add(long hash, String text) {
        long result = hash;
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            result = (result ^ (unit & 0xFF)) * PRIME;
            result = (result ^ (unit >>> 8)) * PRIME;
        }
        return result * PRIME;
    }
}
