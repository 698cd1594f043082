package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Revision;

/**
 * Thrown by {@link PostgresStore#open(PostgresStoreConfig, java.nio.file.Path,
 * dev.highlander.controlplane.store.StoreOptions)} if the database has lost changes that this server saw in an earlier
 * run. Use {@link PostgresStoreConfig.Builder#acceptLoss} to continue without them.
 */
public final class ChangesLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ChangesLostException(PostgresStoreConfig config, Revision seen, long newest) {
        super("PostgreSQL at " + config + " no longer has changes that this server had seen: it knew revision " + seen
                + ", and the database's log, which ends with revision " + newest
                + ", does not contain that change; it has been restored from an older backup, a standby that lagged has taken over, or it"
                + " is another database");
    }
}
