package dev.highlander.bench.shards;

import java.util.Optional;

/** Says to which worker a key belongs. Workers are numbers, so that all ways to place keys can be compared. Immutable. */
public interface Placement {
    /**
     * The worker of a key.
     *
     * @param key a hash, evenly distributed over all 64 bits
     */
    int workerOf(long key);

    /** A look-up as whoever needs the worker makes it, for its speed alone; the number says nothing. */
    default int lookUp(long key) {
        return workerOf(key);
    }

    /** The same after one more worker has joined, which has the next number. */
    Placement grown();

    /** The same without one of its workers; nothing if that cannot be done this way. */
    Optional<Placement> without(int worker);

    /** Mixes two numbers into a hash: MurmurHash3's finalizer (Appleby), as the published algorithms want one hash for each worker or place. */
    static long mix(long key, long salt) {
        long hash = key ^ (salt + 1) * 0x9E37_79B9_7F4A_7C15L;
        hash = (hash ^ (hash >>> 33)) * 0xFF51_AFD7_ED55_8CCDL;
        hash = (hash ^ (hash >>> 33)) * 0xC4CE_B9FE_1A85_EC53L;
        return hash ^ (hash >>> 33);
    }

    /** A hash as a number below a bound, without a division. */
    static int below(long hash, int bound) {
        return (int) (((hash >>> 32) * bound) >>> 32);
    }
}
