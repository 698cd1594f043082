package dev.highlander.app.doctor;

import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.resources.config.HighlanderConfig;
import java.sql.SQLException;
import java.util.List;

/** Checks that the store responds, and reports the leader. */
record StoreCheck(LeaseStore store, HighlanderConfig config) implements Check {
    @Override
    public List<Finding> run() throws InterruptedException {
        try {
            Lease lease = StoreCalls.await(() -> store.read(OwnershipStores.leaderLease(config.tenant())));
            HolderId holder = lease.holder();
            return List.of(Finding.ok(config.storageType() + " answers; "
                    + (holder == null ? "nobody leads" : holder.name() + " leads with epoch " + lease.epoch())));
        } catch (LeaseStoreException e) {
            String error = String.valueOf(e.getMessage());
            return List.of(Finding.fail(error, remedy(config, e)));
        }
    }

    /** What to do about an error of the configured store. */
    static String remedy(HighlanderConfig config, LeaseStoreException error) {
        return switch (config.storageType()) {
            case REDIS -> RedisRemedies.of(OwnershipStores.redisSettings(config), String.valueOf(error.getMessage()));
            case DATABASE -> config.databaseUrl().orElseThrow().mysql()
                    ? "check host, database, credentials and grants of databaseURL; see docs/libraries/ownership-mysql.md"
                    : isPermissionDenied(error)
                            ? "grant the role CREATE on its schema, or SELECT, INSERT, UPDATE and DELETE on leader_locks and leader_epochs; see docs/libraries/ownership-postgres.md"
                            : "check host, database, credentials and sslmode in databaseURL, and that it names the primary";
            case RAFT ->
                "start a majority of the members, and check raft.members and raft.tlsDir; `highlander raft status` shows each";
            case LEASE ->
                "let the controller get, list, watch, create and update leases in namespace " + config.namespace();
            case MEMORY -> "";
        };
    }

    /** Looks for PostgreSQL's SQLSTATE {@code insufficient_privilege}, because the server translates its messages. */
    private static boolean isPermissionDenied(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql && "42501".equals(sql.getSQLState())) {
                return true;
            }
        }
        return false;
    }
}
