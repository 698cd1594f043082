package dev.highlander.ownership.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections that a JDBC store keeps, so that a renewal never waits behind the application for one. Thread-safe.
 *
 * <ol>
 * <li>Beside a HikariCP pool, it opens its own with the pool's settings, if they lead to the same user and database.
 * <li>From any other data source, it takes one connection and keeps it.
 * <li>From such a pool with a single connection it has to borrow for each call, and warns.
 * </ol>
 */
public final class StoreConnections implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StoreConnections.class);
    /** The SQL states of a cancelled statement (57014, 70100), a lock wait (55P03), a late standby (55000) and a deadlock (40001, 40P01). */
    private static final Set<String> OVERLOAD_STATES = Set.of("57014", "70100", "55P03", "55000", "40001", "40P01");
    /** MySQL's lock wait and statement timeouts, which have only a general SQL state. */
    private static final Set<Integer> MYSQL_TIMEOUTS = Set.of(1205, 3024);

    /** Something to do on a connection that is in auto-commit mode. */
    @FunctionalInterface
    public interface Work<T> {
        /** Runs the work. */
        T apply(Connection connection) throws SQLException;
    }

    private record Origin(DataSources.Opener opener, Semaphore permits, boolean keeps) {}

    private final @Nullable DataSource source;
    private final int limit;
    private final Duration timeout;
    private final int isolation;
    private final Deque<BorrowedConnection> idle = new ConcurrentLinkedDeque<>();
    private final ReentrantLock choosing = new ReentrantLock();
    /** Written under {@link #choosing}. */
    private volatile @Nullable Origin origin;
    private volatile boolean closed;

    /**
     * Connections to the database of an application's data source, which is never closed.
     *
     * @param limit how many at most
     * @param timeout of each read and write, and of the wait for one of these connections
     * @param isolation their transaction isolation level
     */
    public StoreConnections(DataSource source, int limit, Duration timeout, int isolation) {
        this.isolation = isolation;
        this.source = source;
        this.limit = limit;
        this.timeout = timeout;
    }

    /** Connections straight from a driver. */
    public StoreConnections(DataSources.Opener driver, int limit, Duration timeout, int isolation) {
        this.isolation = isolation;
        this.source = null;
        this.limit = limit;
        this.timeout = timeout;
        this.origin = new Origin(driver, new Semaphore(limit, true), true);
    }

    /**
     * Runs work on a connection. After a timeout, cancellation, lock wait or deadlock the connection is kept, because an overloaded database may
     * accept no new one. After any other error it is dropped with the idle ones, which may all have a revoked login or lead to a former primary.
     */
    public <T> T use(Work<T> work) throws SQLException {
        Origin from = origin();
        acquire(from.permits());
        boolean unusable = false;
        BorrowedConnection connection = idle.pollFirst();
        try {
            if (connection == null) {
                connection = BorrowedConnection.of(from.opener().open(), timeout, isolation);
            }
            return work.apply(connection.connection());
        } catch (SQLException e) {
            unusable = connection != null && !isUsableAfter(connection.connection(), e);
            throw e;
        } finally {
            if (connection != null) {
                idle.addFirst(connection);
            }
            if (unusable || closed || !from.keeps()) {
                closeIdle();
            }
            from.permits().release();
        }
    }

    private static boolean isUsableAfter(Connection connection, SQLException error) {
        boolean overloaded = error instanceof SQLTimeoutException
                || OVERLOAD_STATES.contains(String.valueOf(error.getSQLState()))
                || MYSQL_TIMEOUTS.contains(error.getErrorCode());
        try {
            return overloaded && !connection.isClosed();
        } catch (SQLException e) {
            error.addSuppressed(e);
            return false;
        }
    }

    /** Whether the next call would use a connection that has been idle, and may have died meanwhile. */
    public boolean hasIdle() {
        return !idle.isEmpty();
    }

    /** Connections that are in use are closed when their work ends. */
    @Override
    public void close() {
        closed = true;
        closeIdle();
    }

    private Origin origin() throws SQLException {
        Origin chosen = origin;
        if (chosen != null) {
            return chosen;
        }
        choosing.lock();
        try {
            chosen = origin;
            if (chosen == null) {
                chosen = choose(Objects.requireNonNull(source));
                origin = chosen;
            }
            return chosen;
        } finally {
            choosing.unlock();
        }
    }

    private Origin choose(DataSource given) throws SQLException {
        Optional<DataSources.Opener> own = DataSources.besidePool(given);
        if (own.isPresent() && isEquivalent(own.get(), given)) {
            return new Origin(own.get(), new Semaphore(limit, true), true);
        }
        boolean single = DataSources.isPoolOfOne(given);
        if (single) {
            log.warn("datasource={} event=sharing-only-connection reason=\"leases are lost if the application holds it"
                    + " for a TTL; give the pool a second connection\"", given.getClass().getName());
        }
        return new Origin(given::getConnection, new Semaphore(1, true), !single);
    }

    /** A wrapper around the pool may log in as somebody else, or choose another database. */
    private static boolean isEquivalent(DataSources.Opener own, DataSource given) throws SQLException {
        List<String> expected = identity(given::getConnection);
        try {
            return identity(own).equals(expected);
        } catch (SQLException e) {
            String state = String.valueOf(e.getSQLState());
            // Class 28 is a refused login, 08004 PostgreSQL's missing password.
            if (!state.startsWith("28") && !state.equals("08004")) {
                throw e;
            }
            log.info(
                    "datasource={} event=keeping-pooled-connection reason=\"the pool's own login was refused\" state={}",
                    given.getClass().getName(), state);
            return false;
        }
    }

    private static List<String> identity(DataSources.Opener opener) throws SQLException {
        try (Connection connection = opener.open()) {
            return Arrays.asList(connection.getMetaData().getUserName(), connection.getCatalog());
        }
    }

    private void acquire(Semaphore permits) throws SQLException {
        try {
            if (!permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new SQLTransientConnectionException(
                        "the store's connections were busy for " + timeout.toMillis() + " ms", "HYT00");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLTransientConnectionException("interrupted while waiting for a connection", "HY008", e);
        }
    }

    private void closeIdle() {
        for (BorrowedConnection each = idle.pollFirst(); each != null; each = idle.pollFirst()) {
            try {
                each.close();
            } catch (SQLException e) {
                log.debug("event=connection-close-failed", e);
            }
        }
    }
}
