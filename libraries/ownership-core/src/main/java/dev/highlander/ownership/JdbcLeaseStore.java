package dev.highlander.ownership;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** A lease store in a SQL database, which can tie the commit of an application's transaction to a lease. */
public interface JdbcLeaseStore extends LeaseStore {
    /** Returns whether the store was opened on this data source, so that its connections suit {@link #lockEpoch}. */
    boolean uses(DataSource dataSource);

    /**
     * Checks that an ownership's epoch is still the lease's latest, and keeps it so until the transaction ends. Call it
     * just before the commit: renewals go on, but no successor is granted the lease meanwhile. It works at every
     * isolation level.
     *
     * @param transaction a connection to the store's database, in a transaction that may write
     * @return false if the lease has had another holder since; roll back then
     */
    boolean lockEpoch(Connection transaction, Ownership ownership) throws SQLException;
}
