package dev.highlander.ownership.internal;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * The service interface of a store module. {@link dev.highlander.ownership.Highlander} loads the implementations with
 * {@link java.util.ServiceLoader}, and asks them to open a URL or a data source.
 */
public interface LeaseStoreProvider {
    /**
     * Opens the store at a URL; empty if the scheme is another store's.
     *
     * @param keyPrefix goes before each lease's key; may be empty
     */
    Optional<LeaseStore> open(String url, String keyPrefix, boolean restartWait, TimeSource time);

    /**
     * Opens a store on a data source; empty if the database is another store's.
     *
     * @param product as {@link DataSources#product} gives it
     */
    default Optional<LeaseStore> open(DataSource source, String product, boolean restartWait, TimeSource time) {
        return Optional.empty();
    }
}
