package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.BorrowedConnection;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.postgres.Migrations;
import dev.highlander.postgres.SynchronousStandby;
import dev.highlander.postgres.internal.SqlErrors;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the store's tables and functions if they are missing.
 *
 * <ol>
 * <li>If they all exist, it changes nothing, so the database user needs no right to create them.
 * <li>Otherwise it takes a database lock and checks again, because several processes may start at once.
 * <li>It runs the migrations. If the Go controller has already created its table, that table is kept as the baseline.
 * </ol>
 *
 * <p>Every migration must be idempotent: tables from {@link #SCRIPT} have no history, and a history may outlast its tables.
 */
final class Schema {
    private static final Logger log = LoggerFactory.getLogger(Schema.class);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(500);
    private static final Duration LONGEST_MIGRATION = Duration.ofMinutes(2);
    static final String HISTORY = "highlander_schema_history";
    static final String SCRIPT = "docs/reference/postgres-schema.sql";
    private static final Migrations MIGRATIONS = new Migrations(Schema.class, HISTORY, "V1__leader_locks.sql",
            "V2__lease_steps.sql", "V3__sessions.sql");
    private static final List<String> TABLES = List.of("leader_locks", "leader_epochs", "leader_sessions");
    private static final List<String> FUNCTIONS = List.of(
            "highlander_lease_steps_1(text[], text[], text[], text[], bigint[], bigint[], text[], text, bigint)",
            "highlander_open_session_1(bigint)", "highlander_move_sessions_1(bigint[], bigint)",
            "highlander_forget_sessions_1(bigint[])", "highlander_await_session_1(bigint, integer)",
            "highlander_end_session_1(bigint)");

    private final LeaseDatabase database;
    private final TimeSource time;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean ready;
    // Guarded by lock.
    private @Nullable LeaseStoreException failure;
    private long failedAt;

    Schema(LeaseDatabase database, TimeSource time) {
        this.database = database;
        this.time = time;
    }

    /**
     * Blocks until the tables and functions exist. For a short time after a failure, it throws that failure again
     * without retrying.
     *
     * @throws LeaseStoreException naming what is missing
     */
    void ensure() {
        if (ready) {
            return;
        }
        lock.lock();
        try {
            if (ready) {
                return;
            }
            if (failure != null && time.since(failedAt).compareTo(PAUSE_AFTER_FAILURE) < 0) {
                throw new LeaseStoreException(String.valueOf(failure.getMessage()), failure);
            }
            try {
                create();
                ready = true;
                failure = null;
            } catch (SQLException e) {
                failure = explained(e);
                failedAt = time.nanos();
                throw failure;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether a statement failed for lack of a table, a function or the schema. */
    static boolean isMissing(Exception failure) {
        return Set.of("42P01", "42883", "3F000").contains(SqlErrors.state(failure));
    }

    /** Lets the next {@link #ensure} create the tables again, if a failure shows that they are gone. */
    void noteFailure(Exception failure) {
        if (isMissing(failure)) {
            ready = false;
        }
    }

    private void create() throws SQLException {
        try (BorrowedConnection borrowed = database.borrow()) {
            Connection connection = borrowed.connection();
            database.chooseSchema(connection);
            if (isComplete(connection)) {
                return;
            }
            // A migration commits, and would wait with all others that try.
            SynchronousStandby.requireNoneWaiting(connection, database.config().answerTimeout());
            LeaseDatabase.bound(connection, LONGEST_MIGRATION);
            // The lock is the transaction's, not the session's, which a pooler might keep for others.
            connection.setAutoCommit(false);
            alone(connection);
            if (isComplete(connection)) {
                return;
            }
            LeaseDatabase.bound(connection, LONGEST_MIGRATION);
            TimelineRow.deleteIfLeasesAreDropped(connection, database);
            int count = MIGRATIONS.apply(connection, database.schema());
            if (!isComplete(connection)) {
                count = migrateAgain(connection);
            }
            LeaseDatabase.bound(connection, LONGEST_MIGRATION);
            connection.commit();
            log.info("store=postgres database={} schema={} event=migrated migrations={}", database.config().location(),
                    database.schema(), count);
        }
    }

    /** The history lists scripts whose tables or functions have been dropped. */
    private int migrateAgain(Connection connection) throws SQLException {
        LeaseDatabase.bound(connection, LONGEST_MIGRATION);
        try (Statement statement = connection.createStatement()) {
            statement.execute("delete from " + database.qualified(HISTORY) + " where type = 'SQL'");
        }
        return MIGRATIONS.apply(connection, database.schema());
    }

    private boolean isComplete(Connection connection) throws SQLException {
        LeaseDatabase.bound(connection, database.config().answerTimeout());
        try (PreparedStatement statement = connection.prepareStatement(
                "select bool_and(to_regclass(t) is not null and to_regprocedure(f) is not null) from unnest(?) t, unnest(?) f")) {
            statement.setArray(1, connection.createArrayOf("text", TABLES.stream().map(database::qualified).toArray()));
            statement.setArray(2, connection.createArrayOf("text",
                    FUNCTIONS.stream().map(database::qualified).toArray()));
            try (ResultSet result = statement.executeQuery()) {
                return result.next() && result.getBoolean(1);
            }
        }
    }

    private void alone(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection
                .prepareStatement("select pg_advisory_xact_lock(hashtext('highlander_migration'), hashtext(?))")) {
            statement.setString(1, database.schema());
            statement.execute();
        }
    }

    private LeaseStoreException explained(SQLException found) {
        SQLException sql = SqlErrors.cause(found);
        String schema = database.schema();
        if (sql != null && "42501".equals(sql.getSQLState())) {
            return new LeaseStoreException("PostgreSQL at " + database.config().location()
                    + ": create the lease tables in schema "
                    + schema + ": " + String.valueOf(sql.getMessage()).lines().findFirst().orElse("")
                    + "; the tables or functions are missing or incomplete and this role may not create them. Run "
                    + SCRIPT + " of Highlander, or start the store once, as a role that may (create on schema " + schema
                    + ", owner of an existing table leader_locks), then grant this one usage on the schema and select, insert,"
                    + " update and delete on leader_locks, leader_epochs and leader_sessions", found);
        }
        return database.failure("look up the lease tables in schema " + schema, found);
    }
}
