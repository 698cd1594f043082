package dev.highlander.ownership.raft.membership;

import java.io.IOException;
import java.util.List;

/** A DNS resolver. Implementations must be thread-safe. */
public interface Names {
    /**
     * Looks up the target hosts of a name's SRV records.
     *
     * @return an empty list if there are no records
     * @throws IOException if the query fails
     */
    List<String> services(String name) throws IOException;

    /**
     * Looks up a name's IP addresses.
     *
     * @return an empty list if the name does not exist
     * @throws IOException if the query fails
     */
    List<String> addresses(String name) throws IOException;
}
