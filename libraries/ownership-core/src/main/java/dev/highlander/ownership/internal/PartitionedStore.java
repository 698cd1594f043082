package dev.highlander.ownership.internal;

import dev.highlander.ownership.LeaseName;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A store whose address may reach only some lease names, so that {@link StoreProbe} must ask which to try. */
public interface PartitionedStore {
    /** A name that begins with the given one, and that another server seems to hold; empty if there is none. */
    CompletionStage<Optional<LeaseName>> nameOnAnotherNode(LeaseName prefix);
}
