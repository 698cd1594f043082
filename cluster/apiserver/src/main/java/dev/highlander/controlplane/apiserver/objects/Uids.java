package dev.highlander.controlplane.apiserver.objects;

import java.security.SecureRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * A fast generator of random UUIDs (RFC 9562, version 4) that must be unique but need not be secret. Unlike
 * {@link UUID#randomUUID}, it uses {@code SecureRandom} only for its seed. Thread-safe.
 */
public final class Uids {
    /** All 384 bits of this generator's state are seeded, so different servers do not produce the same sequence. */
    private static final String ALGORITHM = "L128X128MixRandom";
    private static final int SEED_BYTES = 48;

    private final RandomGenerator random;

    public Uids() {
        byte[] seed = new byte[SEED_BYTES];
        new SecureRandom().nextBytes(seed);
        this.random = RandomGeneratorFactory.of(ALGORITHM).create(seed);
    }

    /** Returns a new UUID in its 36-character form. */
    public synchronized String next() {
        long versioned = (random.nextLong() & ~0xF000L) | 0x4000L;
        long variant = (random.nextLong() >>> 2) | Long.MIN_VALUE;
        return new UUID(versioned, variant).toString();
    }
}
