package dev.highlander.controlplane.apiserver.objects;

import java.security.SecureRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Random UUIDs (RFC 9562, version 4) that must be unique and are no secret. {@link UUID#randomUUID} asks the system and hashes its answer for
 * each; here only the seed is the system's. Thread-safe.
 */
public final class Uids {
    /** Its state has 384 bits, all of them from the seed: no two servers come upon the same numbers. */
    private static final String ALGORITHM = "L128X128MixRandom";
    private static final int SEED_BYTES = 48;

    private final RandomGenerator random;

    /** A series of its own. */
    public Uids() {
        byte[] seed = new byte[SEED_BYTES];
        new SecureRandom().nextBytes(seed);
        this.random = RandomGeneratorFactory.of(ALGORITHM).create(seed);
    }

    /** The next, in the usual 36 characters. */
    public synchronized String next() {
        long versioned = (random.nextLong() & ~0xF000L) | 0x4000L;
        long variant = (random.nextLong() >>> 2) | Long.MIN_VALUE;
        return new UUID(versioned, variant).toString();
    }
}
