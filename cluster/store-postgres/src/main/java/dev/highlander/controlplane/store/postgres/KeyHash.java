package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Key;

/**
 * The hash by which the log detects conflicts on a key: 64-bit FNV-1a over the UTF-16 units of collection, namespace
 * and name, with a zero after each.
 *
 * <p>Servers of all versions must compute the same hash. A collision is harmless: it causes a spurious conflict, and
 * the rejected change is checked again.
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
