package dev.highlander.ownership.fence;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.StaleEpochException;
import dev.highlander.ownership.internal.LibraryThreads;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects a SQL database from the writes of a former owner. A table in that database stores the highest epoch of each
 * lease, and each transaction locks and checks that row.
 *
 * <pre>{@code
 * SqlFence fence = SqlFence.in(dataSource);
 * fence.inTransaction(ownership, connection -> {
 *     try (var update = connection.prepareStatement("update account set balance = ? where id = ?")) { … }
 * });
 * }</pre>
 *
 * <p>The table is created on first use. If the database user may not create tables, see {@link #tableDefinition}.
 *
 * <p><strong>Guarantee:</strong> once a new owner has raised the fence, no transaction of a former owner commits. This
 * covers every transaction in the same database that uses {@link #inTransaction} or calls {@link #check} before its
 * commit. The row stays locked until the commit. So either the new owner raises the fence first and the transaction is
 * rejected, or the new owner waits and then sees its writes.
 *
 * <p>Because of that lock, the transactions of one lease run one at a time. The guarantee does not hold if the database
 * loses commits, as when a lagging replica is promoted, or after a crash with {@code synchronous_commit = off}.
 *
 * <p>As an alternative to this class, you can store an epoch in each row:
 *
 * <pre>{@code
 * update account set balance = ?, epoch = ? where id = ? and epoch <= ?
 * }</pre>
 *
 * <p>Pass the owner's epoch for both epoch parameters. If no row is updated, the write was rejected. A row is protected
 * only after the new owner has written its epoch there, so a new owner must update each row before it reads it and
 * acts. Do not replace the check with a subquery on the fence's table ({@code … and exists (select …)}), because that
 * reads without locking.
 *
 * <p>The class uses standard SQL with {@code for update}, as in PostgreSQL, MySQL, MariaDB, Oracle and H2. Thread-safe.
 */
public final class SqlFence implements Fence {
    /** The default name of the fence's table. */
    public static final String DEFAULT_TABLE = "highlander_fence";

    private static final Logger log = LoggerFactory.getLogger(SqlFence.class);
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,62}(\\.[A-Za-z_][A-Za-z0-9_]{0,62})?");
    /**
     * The holder in a row whose epoch came from a write. The first holder that raises the fence to that epoch replaces
     * it.
     */
    private static final String UNCLAIMED = "-";
    private static final int TRIES = 5;
    /** The SQL states of a missing table: PostgreSQL's, MySQL's and H2's. */
    private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S04");

    private final DataSource database;
    private final String table;
    private final Executor executor;
    /** Whether the last raise failed: an outage is logged once. */
    private final AtomicBoolean failing = new AtomicBoolean();

    private SqlFence(DataSource database, String table, Executor executor) {
        this.database = database;
        this.table = table;
        this.executor = executor;
    }

    /** Returns a fence in {@link #DEFAULT_TABLE}, which is raised on separate threads. */
    public static SqlFence in(DataSource database) {
        return in(database, DEFAULT_TABLE, LibraryThreads.bounded("sql-fence", 32));
    }

    /**
     * Returns a fence in the given table.
     *
     * @param database the protected database; its connections may be in auto-commit mode, and are returned in their
     *     original mode
     * @param table {@code name} or {@code schema.name}, in letters, digits and underscores
     * @param executor runs the blocking statements that raise the fence
     * @throws IllegalArgumentException if the name is invalid
     */
    public static SqlFence in(DataSource database, String table, Executor executor) {
        if (!NAME.matcher(table).matches()) {
            throw new IllegalArgumentException(
                    "table: '" + table + "', expected [schema.]name of letters, digits and underscores");
        }
        return new SqlFence(database, table, executor);
    }

    /** Returns the statement that creates the table, for your own migrations. */
    public String tableDefinition() {
        return "create table " + table + " (lease varchar(253) not null primary key, epoch bigint not null, "
                + "holder varchar(320) not null)";
    }

    /**
     * Creates the table if it does not exist.
     *
     * @throws SQLException if that fails
     */
    public void createTable() throws SQLException {
        try {
            transaction(connection -> {
                try (var statement = connection.createStatement()) {
                    return statement.execute(tableDefinition());
                }
            });
        } catch (SQLException e) {
            if (!isThere()) {
                throw e;
            }
        }
    }

    @Override
    public CompletionStage<Answer> raise(LeaseName lease, HolderId holder, Epoch epoch) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                Answer answer = withTable(() -> epoch.equals(Epoch.NONE)
                        ? new Answer(false, read(lease))
                        : retried(connection -> raise(connection, lease, holder.toString(), epoch)));
                failing.set(false);
                return answer;
            } catch (SQLException e) {
                FenceException failure = new FenceException("fence table " + table + ": raising lease " + lease
                        + " to epoch " + epoch + ": " + e.getMessage(), e);
                if (!failing.getAndSet(true)) {
                    log.warn("lease={} event=fence-failed reason={}", lease, failure.getMessage());
                }
                throw failure;
            }
        }, executor);
    }

    /**
     * Runs work in a transaction that commits only if the ownership's epoch is not stale.
     *
     * @param work must neither commit nor roll back, and is not retried
     * @return the work's result, after the commit
     * @throws StaleEpochException if a newer owner has raised the fence; nothing is written, and the ownership is
     *     marked as fenced
     * @throws SQLException if the work or the database fails; nothing is written, unless the commit itself failed,
     *     whose outcome is unknown
     */
    public <T extends @Nullable Object> T inTransaction(Ownership ownership, Work<T> work) throws SQLException {
        try {
            return inTransaction(ownership.lease(), ownership.epoch(), work);
        } catch (StaleEpochException e) {
            ownership.markFenced(e);
            throw e;
        }
    }

    /**
     * Like {@link #inTransaction(Ownership, Work)}, for a caller that has only the lease's name and epoch, for example
     * from a request.
     */
    public <T extends @Nullable Object> T inTransaction(LeaseName lease, Epoch epoch, Work<T> work)
            throws SQLException {
        AtomicBoolean begun = new AtomicBoolean();
        for (int tried = 1;; tried++) {
            try {
                return transaction(connection -> {
                    check(connection, lease, epoch);
                    begun.set(true);
                    return work.with(connection);
                });
            } catch (SQLException e) {
                // The fence may be tried again, the work may not.
                if (begun.get() || tried == TRIES || !(isConflict(e) || createIfMissing(e))) {
                    throw e;
                }
            }
        }
    }

    /**
     * Checks an epoch in the caller's transaction, and keeps the fence's row locked until that transaction ends.
     *
     * @param connection a connection with an open transaction, whose earlier writes are protected too
     * @param lease the writer's lease
     * @param epoch the writer's epoch
     * @throws StaleEpochException if it is older than the fence; the caller must roll back
     * @throws IllegalStateException if the connection is in auto-commit mode, in which the lock would be let go at once
     * @throws SQLException if the database fails
     */
    public void check(Connection connection, LeaseName lease, Epoch epoch) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("lease " + lease
                    + ": fence checked on a connection in auto-commit mode, expected one in a transaction");
        }
        Epoch highest = admit(connection, lease, epoch).highest;
        if (highest.isAfter(epoch)) {
            throw new StaleEpochException(lease, epoch, highest);
        }
    }

    private Epoch read(LeaseName lease) throws SQLException {
        return transaction(connection -> {
            Mark mark = select(connection, lease, "");
            return mark == null ? Epoch.NONE : mark.highest;
        });
    }

    private Answer raise(Connection connection, LeaseName lease, String holder, Epoch epoch) throws SQLException {
        Mark mark = locked(connection, lease, new Mark(epoch, holder));
        boolean claims = epoch.isAfter(mark.highest) || (epoch.equals(mark.highest) && mark.holder.equals(UNCLAIMED));
        if (claims) {
            mark = update(connection, lease, new Mark(epoch, holder));
        }
        return new Answer(mark.highest.equals(epoch) && mark.holder.equals(holder), mark.highest);
    }

    private Mark admit(Connection connection, LeaseName lease, Epoch epoch) throws SQLException {
        Mark mark = locked(connection, lease, new Mark(epoch, UNCLAIMED));
        return epoch.isAfter(mark.highest) ? update(connection, lease, new Mark(epoch, UNCLAIMED)) : mark;
    }

    /** The lease's row, locked until the transaction ends; made if there was none. */
    private Mark locked(Connection connection, LeaseName lease, Mark first) throws SQLException {
        Mark found = select(connection, lease, " for update");
        if (found != null) {
            return found;
        }
        try (PreparedStatement insert = connection
                .prepareStatement("insert into " + table + " (lease, epoch, holder) values (?, ?, ?)")) {
            insert.setString(1, lease.value());
            insert.setLong(2, first.highest.value());
            insert.setString(3, first.holder);
            insert.executeUpdate();
            return first;
        }
    }

    private @Nullable Mark select(Connection connection, LeaseName lease, String lock) throws SQLException {
        try (PreparedStatement select = connection
                .prepareStatement("select epoch, holder from " + table + " where lease = ?" + lock)) {
            select.setString(1, lease.value());
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? new Mark(new Epoch(row.getLong(1)), row.getString(2)) : null;
            }
        }
    }

    private Mark update(Connection connection, LeaseName lease, Mark mark) throws SQLException {
        try (PreparedStatement update = connection
                .prepareStatement("update " + table + " set epoch = ?, holder = ? where lease = ?")) {
            update.setLong(1, mark.highest.value());
            update.setString(2, mark.holder);
            update.setString(3, lease.value());
            update.executeUpdate();
            return mark;
        }
    }

    private Answer withTable(Attempt attempt) throws SQLException {
        try {
            return attempt.run();
        } catch (SQLException e) {
            if (!createIfMissing(e)) {
                throw e;
            }
            return attempt.run();
        }
    }

    /** Whether the failure was that there is no table, and there is one now. */
    private boolean createIfMissing(SQLException failure) throws SQLException {
        if (!NO_TABLE.contains(String.valueOf(failure.getSQLState()))) {
            return false;
        }
        try {
            createTable();
            return true;
        } catch (SQLException e) {
            throw new SQLException("the table is missing and cannot be created ("
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse("") + "); have its owner run: "
                    + tableDefinition(), e.getSQLState(), e);
        }
    }

    private boolean isThere() {
        try (Connection connection = database.getConnection();
                var statement = connection.createStatement();
                ResultSet ignored = statement.executeQuery("select 1 from " + table + " where 1 = 0")) {
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    /** Runs an idempotent transaction, and retries it after a concurrent insert or a serialization failure. */
    private <T> T retried(Work<T> work) throws SQLException {
        for (int tried = 1;; tried++) {
            try {
                return transaction(work);
            } catch (SQLException e) {
                if (!isConflict(e) || tried == TRIES) {
                    throw e;
                }
            }
        }
    }

    /** Whether a failure is a constraint violation, a deadlock or a serialization failure. */
    private static boolean isConflict(SQLException failure) {
        String state = failure.getSQLState();
        return state != null && (state.startsWith("23") || state.startsWith("40"));
    }

    private <T extends @Nullable Object> T transaction(Work<T> work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            boolean before = connection.getAutoCommit();
            connection.setAutoCommit(false);
            try {
                T result = work.with(connection);
                connection.commit();
                return result;
            } catch (SQLException | RuntimeException | Error e) {
                rollBack(connection, e);
                throw e;
            } finally {
                connection.setAutoCommit(before);
            }
        }
    }

    /** A connection that cannot even roll back is broken, and the server rolls back by itself. */
    private static void rollBack(Connection connection, Throwable reason) {
        try {
            connection.rollback();
        } catch (SQLException e) {
            reason.addSuppressed(e);
        }
    }

    private interface Attempt {
        Answer run() throws SQLException;
    }

    private record Mark(Epoch highest, String holder) {}

    /** The body of a fenced transaction. */
    @FunctionalInterface
    public interface Work<T extends @Nullable Object> {
        /**
         * Runs the statements.
         *
         * @param connection has an open transaction
         * @throws SQLException to roll the transaction back
         */
        T with(Connection connection) throws SQLException;
    }
}
