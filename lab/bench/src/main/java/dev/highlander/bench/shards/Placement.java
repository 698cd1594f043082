package dev.highlander.bench.shards;

import java.util.Optional;

/** An immutable mapping from keys to workers. Workers are numbered, so that different algorithms can be compared. */
public interface Placement {
    /**
     * The worker of a key.
     *
     * @param key a hash, evenly distributed over all 64 bits
     */
    int workerOf(long key);

    /** Performs the algorithm's native lookup, for timing only. The result has no meaning. */
    default int lookUp(long key) {
        return workerOf(key);
    }

    /** Returns the placement after adding a worker with the next number. */
    Placement grown();

    /** Returns the placement after removing a worker; empty if the algorithm cannot remove that one. */
    Optional<Placement> without(int worker);

    /**
     * Hashes a key with a salt using MurmurHash3's finalizer (Appleby), for algorithms that need a hash per worker or
     * bucket.
     */
    static long mix(long key, long salt) {
        long hash = key ^ (salt + 1) * 0x9E37_79B9_7F4A_7C15L;
        hash = (hash ^ (hash >>> 33)) * 0xFF51_AFD7_ED55_8CCDL;
        hash = (hash ^ (hash >>> 33)) * 0xC4CE_B9FE_1A85_EC53L;
        return hash ^ (hash >>> 33);
    }

    /** Maps a hash to the range from 0 to {@code bound - 1}, without a division. */
    static int below(long hash, int bound) {
        return (int) (((hash >>> 32) * bound) >>> 32);
    }
}
