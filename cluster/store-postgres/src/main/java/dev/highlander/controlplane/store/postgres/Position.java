package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Revision;
import java.util.UUID;

/**
 * A position in the log, at the end of a batch. The revision alone is ambiguous, because a database that has lost its
 * newest changes reuses their revisions.
 *
 * @param revision the revision of the batch's last change
 * @param batch the batch's id
 */
record Position(Revision revision, UUID batch) {
    @Override
    public String toString() {
        return revision + " of batch " + batch;
    }
}
