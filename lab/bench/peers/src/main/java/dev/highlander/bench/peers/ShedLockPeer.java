package dev.highlander.bench.peers;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.bench.election.ContenderOptions;
import dev.highlander.bench.election.Databases;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.Waiting;
import dev.highlander.ownership.time.TimeSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;

/**
 * Adapts ShedLock over JDBC. ShedLock is designed for scheduled tasks, not leader election, so the adapter polls for
 * the lock, extends it after a third of its duration, and stops when it may have expired.
 */
final class ShedLockPeer implements Peer {
    /** The polling interval of a waiting candidate. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final ContenderOptions options;
    private final TimeSource time;
    private final InstantSource clock;
    private final HikariDataSource pool;
    private final LockProvider provider;
    private @Nullable SimpleLock held;
    private long prolonged;
    private long tried;

    ShedLockPeer(StoreAddress.Postgres address, ContenderOptions options, TimeSource time, InstantSource clock) {
        this.options = options;
        this.time = time;
        this.clock = clock;
        HikariConfig config = new HikariConfig();
        config.setDataSource(Databases.at(address, Duration.ofSeconds(1)));
        config.setMaximumPoolSize(2);
        config.setConnectionTimeout(1_000);
        config.setInitializationFailTimeout(-1);
        pool = new HikariDataSource(config);
        provider = new NamedJdbcLockProvider(pool, options.holder());
    }

    @Override
    public void connect() throws SQLException {
        try (Connection connection = pool.getConnection(); Statement statement = connection.createStatement()) {
            statement.execute("create table if not exists shedlock (name varchar(64) primary key, "
                    + "lock_until timestamp not null, locked_at timestamp not null, locked_by varchar(255) not null)");
        }
    }

    @Override
    public void acquire() throws InterruptedException {
        while (true) {
            long sent = time.nanos();
            Optional<SimpleLock> lock = provider.lock(
                    new LockConfiguration(clock.instant(), options.lease().value(), options.ttl(), Duration.ZERO));
            if (lock.isPresent()) {
                held = lock.get();
                prolonged = sent;
                tried = sent;
                return;
            }
            Waiting.pause(time, POLL_INTERVAL);
        }
    }

    @Override
    public boolean leads() {
        if (time.since(tried).compareTo(options.ttl().dividedBy(3)) >= 0 && held != null) {
            long sent = time.nanos();
            tried = sent;
            try {
                Optional<SimpleLock> next = held.extend(options.ttl(), Duration.ZERO);
                // The lock may have expired while the response was on its way.
                if (next.isEmpty() || time.since(prolonged).compareTo(options.ttl()) >= 0) {
                    return false;
                }
                held = next.get();
                prolonged = sent;
            } catch (RuntimeException e) {
                // The database did not respond. The previous extension is valid until it expires.
                System.err.println("shedlock: not prolonged: " + e);
            }
        }
        return time.since(prolonged).compareTo(options.ttl()) < 0;
    }

    @Override
    public void release() {
        if (held != null) {
            held.unlock();
            held = null;
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
