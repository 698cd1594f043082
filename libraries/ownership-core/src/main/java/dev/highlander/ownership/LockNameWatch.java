package dev.highlander.ownership;

import dev.highlander.ownership.internal.EphemeralLeases;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one warning if a process uses very many lock names, such as one for each order, without the suffix
 * {@code .ephemeral}. The store keeps a record of each such name forever. It cannot delete them by itself, because
 * version 0.3.0 and earlier would then restart their epochs at 1. Thread-safe.
 */
final class LockNameWatch {
    static final int MANY = 1_000;
    private static final Logger log = LoggerFactory.getLogger(LockNameWatch.class);

    // Guarded by this.
    private final Set<LeaseName> names = new HashSet<>();
    private boolean warned;

    /** Notes a lock's name, and returns whether it caused the warning. */
    synchronized boolean note(LeaseName lock) {
        if (warned || EphemeralLeases.isEphemeral(lock) || !names.add(lock) || names.size() < MANY) {
            return false;
        }
        warned = true;
        names.clear();
        log.warn("lease={} event=many-lock-names count={} hint=\"the store keeps a record of each name for ever; Redis,"
                + " PostgreSQL and MySQL delete those that end with {}\"", lock, MANY, EphemeralLeases.SUFFIX);
        return true;
    }
}
