package dev.highlander.guard.lease;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The points at which witnesses take part in a {@link KubernetesGuardLease}. The defaults are those of an agent that knows no witnesses: it lists none, and
 * waits for a Lease that has some as long as that says.
 */
public interface Witnessing {
    /** Takes note of a record that was read or written, and returns it with the duration for which it must be unchanged in any case. */
    default LeaseRecord observe(LeaseRecord record) {
        return record;
    }

    /** For a record that has been unchanged for that duration: zero if it may be taken, else when to ask again. */
    default Duration awaitClearance(LeaseRecord record) throws IOException {
        return Duration.ZERO;
    }

    /** The record to create for a Lease that is missing. */
    default LeaseRecord placeholder(LeaseRecord plain) throws IOException {
        return plain;
    }

    /** The record to write in order to take or renew the lease. */
    default LeaseRecord propose(LeaseRecord next) throws IOException {
        return next;
    }

    /** That record has been written, by a request that was sent at this reading of the monotonic clock. */
    default void confirm(LeaseRecord written, long sentAt) throws IOException {}

    /**
     * The Lease is not this claim's.
     *
     * @return whether the claim is its last holder all the same, and should record that it asks no witness any more
     */
    default boolean notHeld(String claim, LeaseRecord found) throws IOException {
        return false;
    }

    /** The lease is about to be released. */
    default void release() throws IOException {}

    /** The release could not be written, so a witness is asked to write it. */
    default void announceRelease(String claim, GuardLease.Outcome outcome) throws IOException {}

    /** The record that frees a Lease whose holder has announced its release to this agent. */
    default Optional<LeaseRecord> releasedByHolder(LeaseRecord record, Instant now) {
        return Optional.empty();
    }

    /**
     * Renews the lease by its witnesses alone, for a whole duration.
     *
     * @param written the record that this holder has written last
     * @return false if the Lease has to be written instead
     */
    default boolean heartbeat(LeaseRecord written) throws IOException {
        return false;
    }

    /** Whether the heartbeats of another pod show that this record is still current, so that the Lease need not be read. */
    default boolean hearsHolder(LeaseRecord record) {
        return false;
    }

    /** The time since this agent has last heard a heartbeat of the record's holder; empty if it never has. */
    default Optional<Duration> silence(LeaseRecord record) {
        return Optional.empty();
    }

    /** See {@link GuardLease#hasWitnesses}. */
    default boolean hasWitnesses(String claim) {
        return false;
    }

    /** Whether a holder without witnesses has found some since the last call. They protect it once a renewal lists them. */
    default boolean pollFoundWitnesses() {
        return false;
    }

    /** See {@link GuardLease#extend}. */
    default GuardLease.Extension extend(String claim) throws IOException {
        throw new IOException("the lease has no witnesses");
    }
}
