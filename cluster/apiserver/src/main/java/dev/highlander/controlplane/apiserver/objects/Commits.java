package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.internal.allocation.AddressClaims;
import dev.highlander.controlplane.apiserver.internal.allocation.Allocations;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Commits changes to the store, enforces the size limit and the storage quota, and translates store failures into API
 * errors.
 */
final class Commits {
    /** etcd's default request limit, which is the familiar size limit of Kubernetes objects. */
    static final int MAX_OBJECT_BYTES = 1_572_864;

    private final Store store;
    private final StorageQuota quota;
    private final AddressClaims claims;

    Commits(Store store, StorageQuota quota, InstantSource clock) {
        this.store = store;
        this.quota = quota;
        this.claims = new AddressClaims(store, clock, Commits::await);
    }

    /** Creates an object within the storage quota; otherwise as {@link #commit}. */
    Outcome create(WriteRequest request, Key key, Document document) {
        // Report an existing name as a conflict even if the store is full.
        if (document.size() <= MAX_OBJECT_BYTES && store.view().get(key) == null) {
            quota.check(request, null, document, false);
        }
        return write(Change.create(key, document), null);
    }

    /** Replaces an object within the storage quota; otherwise as {@link #commit}. */
    Outcome update(WriteRequest request, Entry current, Document document, boolean deleting) {
        if (document.size() <= MAX_OBJECT_BYTES) {
            quota.check(request, current, document, deleting);
        }
        return write(Change.update(current.key(), current.modified(), document), current);
    }

    private Outcome write(Change change, @Nullable Entry current) {
        checkSize(change);
        return change.key().collection().equals(Allocations.SERVICES)
                ? claims.commit(change, current)
                : await(store.commit(change));
    }

    Store store() {
        return store;
    }

    /**
     * Commits a change and waits until it is durable or has conflicted.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 413 if the object is too large, 503 if the
     *     store has failed, or 504 with an unknown outcome if it does not respond or the thread is interrupted
     */
    Outcome commit(Change change) {
        checkSize(change);
        return await(store.commit(change));
    }

    private static void checkSize(Change change) {
        if (change.next() != null && change.next().size() > MAX_OBJECT_BYTES) {
            throw new ApiStatus(413, "RequestEntityTooLarge",
                    "Request entity too large: the object is " + change.next().size()
                            + " bytes, the limit of the store is " + MAX_OBJECT_BYTES,
                    null).exception();
        }
    }

    /** Waits for a commit, and fails as {@link #commit} does. */
    static Outcome await(CompletableFuture<Outcome> commit) {
        try {
            return commit.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StoreException failure) {
                if (failure.isUndecided()) {
                    // No Retry-After: clients would retry automatically, and might apply the write twice.
                    throw ApiStatus.timeout("the store has not responded: " + failure.getMessage(), 0);
                }
                throw ApiStatus.serviceUnavailable("the store cannot take writes: " + failure.getMessage(), 1);
            }
            throw new IllegalStateException("a commit failed", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiStatus.timeout("the store did not confirm the write in time; it may still be committed", 1);
        }
    }
}
