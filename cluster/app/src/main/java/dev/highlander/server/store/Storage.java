package dev.highlander.server.store;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.journal.JournalDirectory;
import dev.highlander.controlplane.store.journal.JournalStore;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.controlplane.store.postgres.ChangesLostException;
import dev.highlander.controlplane.store.postgres.PostgresStore;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.controlplane.store.postgres.internal.LossRecovery;
import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where a cluster keeps its objects. */
public sealed interface Storage {
    /** In memory, lost on exit. */
    record Memory() implements Storage {}

    /** In the data directory, which only this process uses. */
    record Journal() implements Storage {}

    /** In a database, where other processes may serve the same cluster. */
    record Shared(PostgresStoreConfig database) implements Storage {}

    /** Whether other processes may act in the same cluster. */
    default boolean isShared() {
        return this instanceof Shared;
    }

    /**
     * Opens the store.
     *
     * @throws dev.highlander.controlplane.store.StoreException if it cannot be used; the message says what to do
     * @throws UserError if the cluster's objects are in another store
     */
    default Store open(DataDirectory directory, StoreOptions limits, LossRecovery recovery) throws IOException {
        Path seen = directory.resolve("store-seen");
        return switch (this) {
            case Memory _ -> MemoryStore.open(limits);
            case Journal _ -> open(directory.resolve("store"), seen, limits);
            case Shared(PostgresStoreConfig database) -> open(database, seen, limits, recovery);
        };
    }

    private static Store open(Path journal, Path seen, StoreOptions limits) throws IOException {
        Migrated.requireUnmarked(journal);
        if (Files.exists(seen) && !JournalDirectory.exists(journal)) {
            throw new UserError(
                    "this data directory belongs to a cluster in a database, whose jobs a new store would run a"
                            + " second time; give --store, or remove " + seen + " to start an empty cluster");
        }
        return JournalStore.open(journal, limits);
    }

    private static Store open(PostgresStoreConfig database, Path memory, StoreOptions limits, LossRecovery recovery) {
        Store store;
        try {
            store = PostgresStore.open(database, memory, limits, recovery);
        } catch (ChangesLostException e) {
            throw new UserError(e.getMessage() + ". Bring the newer data back; or start once with "
                    + SharedStoreOptions.ACCEPT_LOSS + ", which accepts the loss and makes all clients relist");
        }
        try {
            Migrated.requireUnmarked(store.view(), database.toString());
            return store;
        } catch (UserError e) {
            store.close();
            throw e;
        }
    }

    /**
     * The directory for provisioned volumes. In-memory storage has a separate one, which is emptied first because the
     * previous run's claims are gone.
     */
    default Path volumes(DataDirectory directory) throws IOException {
        if (!(this instanceof Memory)) {
            return directory.resolve("volumes");
        }
        Path forgotten = directory.resolve("ephemeral-volumes");
        FileTree.delete(forgotten);
        return forgotten;
    }
}
