package dev.highlander.ownership.internal;

import dev.highlander.ownership.LeaseName;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A store that may spread its leases over several servers, such as a Redis cluster. The configured address may reach
 * only one of them, so {@link StoreProbe} also tries a lease on another server.
 */
public interface PartitionedStore {
    /** A name that begins with the given one, and that another server seems to hold; empty if there is none. */
    CompletionStage<Optional<LeaseName>> nameOnAnotherNode(LeaseName prefix);
}
