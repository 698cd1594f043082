package dev.highlander.guard.lease;

import java.io.IOException;
import java.util.Optional;

/** One Lease of an API server. */
public interface LeaseObject {
    /** Its record; empty if it does not exist. */
    Optional<LeaseRecord> read() throws IOException;

    /**
     * Stores a record if the stored one has its version, or creates it if it has none.
     *
     * @return the record as stored; empty if somebody else has written, or deleted it
     */
    Optional<LeaseRecord> write(LeaseRecord record) throws IOException;

    /** The version of which a watch has told since the last call, if one has. Thread-safe. */
    default Optional<String> announcedVersion() {
        return Optional.empty();
    }

    /** The record that a watch has delivered since the last call, if one has. It may be out of date. Thread-safe. */
    default Optional<LeaseRecord> watchedRecord() {
        return Optional.empty();
    }
}
