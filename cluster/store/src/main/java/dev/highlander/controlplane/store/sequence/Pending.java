package dev.highlander.controlplane.store.sequence;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Outcome;
import java.util.concurrent.CompletableFuture;

/**
 * A queued change and the future that its writer waits on.
 *
 * @param change the change
 * @param answer completed with the change's outcome
 */
public record Pending(Change change, CompletableFuture<Outcome> answer) {
    public Pending(Change change) {
        this(change, new CompletableFuture<>());
    }

    /** The size of the new document in bytes, or 0 for a deletion. */
    public int size() {
        Document document = change.next();
        return document == null ? 0 : document.size();
    }
}
