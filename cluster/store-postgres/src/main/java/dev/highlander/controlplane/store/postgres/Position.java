package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Revision;
import java.util.UUID;

/**
 * A place in the log: the end of a batch. A revision alone would not do, because a database that has lost its newest changes gives
 * their revisions to others.
 *
 * @param revision the revision of the batch's last change
 * @param batch the batch
 */
record Position(Revision revision, UUID batch) {
    @Override
    public String toString() {
        return revision + " of batch " + batch;
    }
}
