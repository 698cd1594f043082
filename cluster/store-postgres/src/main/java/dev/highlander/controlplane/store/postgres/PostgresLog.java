package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.backup.Contents;
import dev.highlander.controlplane.store.format.Encoder;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.controlplane.store.timeline.Timeline;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Direct access to a PostgreSQL store's tables for checks, backups and restores. Methods throw {@link StoreException}.
 */
public final class PostgresLog {
    private final LogDatabase database;

    /** Does not connect yet. */
    public PostgresLog(PostgresStoreConfig config) {
        database = new LogDatabase(config);
    }

    /**
     * Reads the store up to the first corruption, or returns empty if the database has none. Read-only, and safe while
     * servers are writing.
     */
    public Optional<Contents> read() {
        try (LazyConnection line = new LazyConnection(database)) {
            return line.call(connection -> Schema.exists(database, connection))
                    ? Optional.of(read(line))
                    : Optional.empty();
        } catch (SQLException e) {
            throw database.failure("read the store", e);
        }
    }

    private Contents read(LazyConnection line) throws SQLException {
        Root reached = Root.EMPTY;
        try {
            Replica.State snapshot = new SnapshotTable(database).load(line);
            reached = snapshot.root();
            Replica replica = new Replica(new Timeline(reached, StoreOptions.defaults()), snapshot.position().batch());
            return Contents.whole(new LogTable(database).replay(line, replica, snapshot).root());
        } catch (RuntimeException e) {
            return new Contents(reached, "PostgreSQL at " + database.config() + ": " + e.getMessage(), List.of());
        }
    }

    /** Whether {@code pg_stat_activity} shows this role an API server that polls the log, as each does every second. */
    public boolean isServed() {
        try (Connection connection = database.connect()) {
            database.chooseSchema(connection);
            try (PreparedStatement statement = connection.prepareStatement("""
                    select from pg_stat_activity
                    where datname = current_database() and strpos(query, ?) > 0
                      and state_change > clock_timestamp() - interval '3 seconds'""")) {
                statement.setString(1, database.qualified("highlander_tail_1") + "(");
                try (ResultSet found = statement.executeQuery()) {
                    return found.next();
                }
            }
        } catch (SQLException e) {
            throw database.failure("look for API servers", e);
        }
    }

    /**
     * Replaces the store's contents in one transaction, creating the tables if necessary.
     *
     * @param now the time from which the new revision is derived
     * @return the new revision
     */
    public Revision replaceWith(Contents contents, Instant now) {
        try (LazyConnection line = new LazyConnection(database)) {
            Schema.ensure(database);
            Revision revision = line.call(connection -> replace(connection, contents, now));
            return line.call(connection -> {
                new LogTable(database).confirm(connection);
                return revision;
            });
        } catch (SQLException e) {
            throw database.failure("write the store", e);
        }
    }

    private Revision replace(Connection connection, Contents contents, Instant now) throws SQLException {
        String log = database.qualified("highlander_log");
        String snapshots = database.qualified("highlander_snapshots");
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(Duration.ofMinutes(5).toMillis()));
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("set local statement_timeout = 0; select " + database.lockTimeout()
                    + "; select pg_advisory_xact_lock(hashtext('highlander_log'), hashtext('" + database.schema()
                    + "'))");
            Root root;
            try (ResultSet newest = statement.executeQuery("select coalesce(max(revision), 0) from " + log)) {
                newest.next();
                root = contents.atUnusedRevision(new Revision(newest.getLong(1)), now);
            }
            // Restart the log with an empty batch that has no predecessor, which makes every server load the snapshot.
            String values = root.revision() + ", '" + UUID.randomUUID() + "', " + Encoder.VERSION;
            statement.execute("delete from " + log + "; delete from " + snapshots + "; delete from "
                    + database.qualified("highlander_snapshot_parts") + "; insert into " + log
                    + " (revision, batch, format, changes, previous, keys, payload) values (" + values
                    + ", 0, gen_random_uuid(), '{}', ''); insert into " + snapshots
                    + " (revision, batch, format) values ("
                    + values + ")");
            new SnapshotTable(database).write(call -> call.on(connection), root, () -> false);
            connection.commit();
            connection.setAutoCommit(true);
            return root.revision();
        }
    }
}
