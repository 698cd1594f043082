package dev.highlander.ownership.mysql;

import dev.highlander.ownership.JdbcLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseListeners;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.internal.EphemeralLeases;
import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.internal.FirstConnection;
import dev.highlander.ownership.internal.LeaseQueue;
import dev.highlander.ownership.internal.StoreConnections;
import dev.highlander.ownership.time.TimeSource;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lease store in MySQL 8 or MariaDB 10.6, or later versions. It uses the table {@code highlander_leases}, and creates
 * it if it is missing.
 *
 * <pre>{@code
 * Highlander highlander = Highlander.builder().open(time -> MySqlLeaseStore.open(dataSource, time));
 * }</pre>
 *
 * <p>Leases expire by the server's clock. Candidates poll for a release twice a second, and a crashed holder's leases
 * end when they expire. Epochs are as durable as the server's commits. All clients must write to one server; when its
 * {@code server_id} changes, nothing is granted for one TTL.
 *
 * <p>The store opens at once and connects when it is first used. It keeps up to two connections, so that a renewal
 * never waits behind the application. Thread-safe.
 */
public final class MySqlLeaseStore implements JdbcLeaseStore {
    private static final Logger log = LoggerFactory.getLogger(MySqlLeaseStore.class);
    private static final int CONNECTIONS = 2;
    private static final int QUEUE_LIMIT = 100_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int ACCESS_DENIED = 1142;
    /** Each statement is its own transaction, so any level would do; but a binary log in STATEMENT format refuses writes at lower ones. */
    private static final int ISOLATION = Connection.TRANSACTION_REPEATABLE_READ;
    /**
     * How often an idle store contacts the server. It then notices a failover early, and the wait is over before its
     * next lock.
     */
    private static final Duration HEARTBEAT = Duration.ofSeconds(5);

    private final @Nullable DataSource source;
    private final StoreConnections connections;
    private final TimeSource time;
    private final LeaseQueue queue;
    private final EphemeralLeases ephemeral;
    private final PrimaryRecord primary;
    private final LeaseListeners listeners = new LeaseListeners();
    /** One element for each subscription, which its identity tells apart. */
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
    /** Known once the table is there. */
    private volatile @Nullable String database;
    private volatile boolean tableExists;
    private volatile long calledAt;
    private volatile boolean connected;
    private volatile boolean closed;

    private MySqlLeaseStore(@Nullable DataSource source, StoreConnections connections, boolean restartWait,
            TimeSource time) {
        this.primary = new PrimaryRecord(restartWait);
        this.source = source;
        this.connections = connections;
        this.time = time;
        this.ephemeral = new EphemeralLeases(time);
        this.queue = new LeaseQueue("MySQL lease store", time, QUEUE_LIMIT,
                Collections.<LeaseQueue.Caller>nCopies(CONNECTIONS, this::call));
        time.after(POLL_INTERVAL, this::poll);
    }

    /**
     * Opens a store in the default database of the application's data source.
     *
     * @param dataSource the application's data source, which the caller closes
     * @param time the clock for timeouts and polling, which must outlive the store
     */
    public static MySqlLeaseStore open(DataSource dataSource, TimeSource time) {
        return open(dataSource, FailoverWait.restartWaitByDefault(), time);
    }

    /**
     * Like {@link #open(DataSource, TimeSource)}, with or without the
     * {@linkplain dev.highlander.ownership.Highlander.Builder#restartWait restart wait}.
     */
    public static MySqlLeaseStore open(DataSource dataSource, boolean restartWait, TimeSource time) {
        return new MySqlLeaseStore(dataSource, new StoreConnections(dataSource, CONNECTIONS, TIMEOUT, ISOLATION),
                restartWait, time);
    }

    /**
     * Opens a store at a JDBC URL, such as {@code jdbc:mariadb://db/shop?user=app&password=secret}.
     *
     * @param time the clock for timeouts and polling, which must outlive the store
     * @throws IllegalArgumentException if no driver on the class path accepts the URL
     */
    public static MySqlLeaseStore open(String url, TimeSource time) {
        return open(url, FailoverWait.restartWaitByDefault(), time);
    }

    /**
     * Like {@link #open(String, TimeSource)}, with or without the
     * {@linkplain dev.highlander.ownership.Highlander.Builder#restartWait restart wait}.
     */
    public static MySqlLeaseStore open(String url, boolean restartWait, TimeSource time) {
        return open(url, new Properties(), restartWait, time);
    }

    /**
     * Opens a store at a JDBC URL, with a login that is not part of it.
     *
     * @param time the clock for timeouts and polling, which must outlive the store
     * @throws IllegalArgumentException if no driver on the class path accepts the URL
     */
    public static MySqlLeaseStore open(String url, String user, String password, TimeSource time) {
        return open(url, user, password, FailoverWait.restartWaitByDefault(), time);
    }

    /**
     * Like {@link #open(String, String, String, TimeSource)}, with or without the
     * {@linkplain dev.highlander.ownership.Highlander.Builder#restartWait restart wait}.
     */
    public static MySqlLeaseStore open(String url, String user, String password, boolean restartWait, TimeSource time) {
        Properties login = new Properties();
        login.setProperty("user", user);
        login.setProperty("password", password);
        return open(url, login, restartWait, time);
    }

    private static MySqlLeaseStore open(String url, Properties login, boolean restartWait, TimeSource time) {
        Driver driver;
        try {
            driver = DriverManager.getDriver(url);
        } catch (SQLException e) {
            throw new IllegalArgumentException(
                    "url: no JDBC driver accepts it; add org.mariadb.jdbc:mariadb-java-client"
                            + " for jdbc:mariadb:, or com.mysql:mysql-connector-j for jdbc:mysql:",
                    e);
        }
        requireValid(driver, url);
        return new MySqlLeaseStore(null, new StoreConnections(() -> {
            Properties defaults = new Properties();
            defaults.putAll(login);
            defaults.setProperty("connectTimeout", Long.toString(FirstConnection.TIMEOUT.toMillis()));
            return driver.connect(url, defaults);
        }, CONNECTIONS, TIMEOUT, ISOLATION), restartWait, time);
    }

    /** A driver's error quotes what it could not parse, so it is passed on only if the URL has no password. */
    private static void requireValid(Driver driver, String url) {
        try {
            var ignored = driver.getPropertyInfo(url, new Properties());
        } catch (SQLException | IllegalArgumentException e) {
            throw new IllegalArgumentException("url: the JDBC driver cannot parse it"
                    + (url.matches("(?is).*(@|password).*") ? "" : " (" + e.getMessage() + ")")
                    + ", expected the form jdbc:mariadb://host:3306/name?user=…&password=… with valid parameters");
        }
    }

    /**
     * Returns the statement that creates the table. Add it to your own migrations if the application's user may not
     * create tables.
     */
    public static String tableDefinition() {
        return LeaseRows.DEFINITION;
    }

    /** Returns whether the latest request succeeded. Does not ask the server. */
    public boolean isConnected() {
        return connected;
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        return queue.submit(batch, TIMEOUT.toNanos());
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        Watch watch = new Watch(List.copyOf(leases));
        Subscription subscription = listeners.add(leases, listener);
        watches.add(watch);
        return () -> {
            watches.remove(watch);
            subscription.close();
        };
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean uses(DataSource dataSource) {
        return dataSource == source;
    }

    @Override
    public boolean lockEpoch(Connection transaction, Ownership ownership) throws SQLException {
        String name = database;
        if (name == null) {
            throw new IllegalStateException("lease " + ownership.lease() + ": this store has not granted it");
        }
        return LeaseRows.lockEpoch(transaction, name, ownership.lease(), ownership.epoch());
    }

    @Override
    public void close() {
        closed = true;
        queue.close();
        listeners.clear();
        watches.clear();
        connections.close();
    }

    private List<LeaseAnswer> call(List<LeaseRequest> requests) {
        calledAt = time.nanos();
        boolean reconnects = database == null || connections.hasIdle();
        try {
            try {
                return connections.use(connection -> apply(connection, requests));
            } catch (SQLException e) {
                // Requests may be repeated, so retry after a deadlock (40), and if the first connection or an idle one fails (08).
                String state = String.valueOf(e.getSQLState());
                if (e.getErrorCode() == LeaseRows.NO_SUCH_TABLE) {
                    tableExists = false; // The retry creates it.
                } else if (closed || !((reconnects && state.startsWith("08")) || state.startsWith("40"))) {
                    throw e;
                }
                return connections.use(connection -> apply(connection, requests));
            }
        } catch (SQLException e) {
            connected = false;
            throw new LeaseStoreException("MySQL lease store: " + e.getMessage() + (e.getErrorCode() == ACCESS_DENIED
                    ? "; create the table with docs/reference/mysql-schema.sql of Highlander, and grant SELECT, INSERT and UPDATE on it"
                    : ""), e);
        }
    }

    private List<LeaseAnswer> apply(Connection connection, List<LeaseRequest> requests) throws SQLException {
        if (!tableExists) {
            LeaseRows.ensureTable(connection);
            ServerAdvice.warn(connection);
            database = connection.getCatalog();
            tableExists = true;
        }
        if (ephemeral.claimSweep(requests)) {
            sweep(connection);
        }
        List<LeaseAnswer> responses = OptimisticBatch.apply(connection, primary, requests);
        connected = true;
        return responses;
    }

    private void sweep(Connection connection) throws SQLException {
        try {
            ephemeral.swept(LeaseRows.sweep(connection));
        } catch (SQLException e) {
            if (e.getErrorCode() != ACCESS_DENIED) {
                throw e;
            }
            log.warn("store=mysql event=ephemeral-rows-kept reason=\"grant DELETE on highlander_leases\"");
        }
    }

    private void poll() {
        if (closed) {
            return;
        }
        List<LeaseRequest> reads = watches.stream().flatMap(watch -> watch.leases.stream()).distinct()
                .<LeaseRequest>map(LeaseRequest.Read::new).toList();
        boolean heartbeat = reads.isEmpty() && database != null && time.since(calledAt).compareTo(HEARTBEAT) >= 0;
        submit(heartbeat ? List.of(new LeaseRequest.Read(PrimaryRecord.NAME)) : reads)
                .whenComplete((responses, failure) -> {
                    if (failure != null) {
                        // The electors report the outage; they also ask again by themselves.
                        log.debug("store=mysql event=poll-failed", failure);
                    } else {
                        responses.stream().map(response -> ((LeaseAnswer.State) response).lease())
                                .filter(lease -> lease.holder() == null).forEach(lease -> listeners.wake(lease.name()));
                    }
                    if (!closed) {
                        time.after(POLL_INTERVAL, this::poll);
                    }
                });
    }

    private static final class Watch {
        final List<LeaseName> leases;

        Watch(List<LeaseName> leases) {
            this.leases = leases;
        }
    }
}
