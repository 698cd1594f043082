package dev.highlander.operator;

import dev.highlander.sharding.worker.Permit;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Optional;

/** The objects that are assigned to this replica. It has none before it has joined. Thread-safe. */
public interface ShardAssignment {
    /** Registers objects that are to be reconciled when they are assigned to this replica. Call it before joining. */
    void follow(Keys keys);

    /**
     * Returns whether an object is assigned to this replica. Cheap enough to filter events; it does not check the
     * lease, so it permits no work.
     */
    boolean isMine(HasMetadata object);

    /**
     * Requests a permit to reconcile an object on this thread. The object cannot move to another replica until the
     * permit is released.
     *
     * @return empty if another replica owns the object, or may own it. If it is still being reconciled under an earlier
     *     key, {@link Keys#gained} reports it again later
     */
    Optional<Permit> tryAcquire(HasMetadata object);

    /**
     * Releases a permit, once everything that the reconciliation writes is written.
     *
     * @param success whether the reconciliation succeeded, for the shard's status
     */
    void release(Permit permit, boolean success);
}
