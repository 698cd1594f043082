package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.sequence.GroupCommit;
import java.sql.SQLException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a snapshot when the log has grown enough, and deletes the rows that the snapshot makes obsolete.
 *
 * <p>Every API server runs a compaction thread, but the database lets only one take a snapshot at a time. The thread
 * has its own connection and works in small steps, writing rows that are not read yet and deleting rows that are no
 * longer written.
 */
final class Compaction implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Compaction.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** The last minute of the log is always retained, so rows that one run skips can be deleted by the next. */
    private static final Duration DELETE_INTERVAL = Duration.ofMinutes(1);

    private final LogDatabase database;
    private final SnapshotTable table;
    private final Replica replica;
    private final StoreOptions options;
    private final LazyConnection line;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** The replica's byte count at the last snapshot. Used only by the compaction thread. */
    private long counted;

    Compaction(LogDatabase database, SnapshotTable table, Replica replica, StoreOptions options) {
        this.database = database;
        this.table = table;
        this.replica = replica;
        this.options = options;
        this.line = new LazyConnection(database);
        this.thread = Thread.ofVirtual().name("store-compaction").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        long deleted = options.clock().getAsLong();
        while (!awaitClose(CHECK_INTERVAL)) {
            try {
                boolean taken = replica.bytes() - counted >= options.snapshotBytes() && attempt();
                if (taken || options.clock().getAsLong() - deleted >= DELETE_INTERVAL.toNanos()) {
                    // Set first, so that an outage of the database does not log a failure at every check.
                    deleted = options.clock().getAsLong();
                    delete();
                }
            } catch (SQLException | RuntimeException e) {
                if (!isClosed()) {
                    LOG.warn("store=postgres event=compaction-failed reason='{}' next='trying again later'",
                            database.reason(e));
                }
            }
        }
    }

    /** Takes a snapshot if the database confirms that one is due. */
    private boolean attempt() throws SQLException {
        long began = options.clock().getAsLong();
        long reached = replica.bytes();
        Replica.State state = replica.state();
        OptionalLong since = table.housekeeping(line,
                connection -> table.begin(connection, state.position(), options.snapshotBytes()));
        if (since.isPresent()) {
            counted = reached - since.getAsLong();
            return false;
        }
        // One transaction per part, so that no lock is held for long.
        long bytes = table.write(call -> table.housekeeping(line, call), state.root(), this::isClosed);
        if (bytes < 0) {
            return false;
        }
        counted = reached;
        Duration time = Duration.ofNanos(options.clock().getAsLong() - began);
        LOG.info("store=postgres event=snapshot revision={} entries={} bytes={} millis={}",
                state.root().revision(), state.root().tree().size(), bytes, time.toMillis());
        options.observer().snapshotTaken(state.root().revision(), bytes, time);
        return true;
    }

    private void delete() throws SQLException {
        int rows = 0;
        int some;
        do {
            some = table.housekeeping(line, table::forget);
            rows += some;
        } while (some > 0 && !isClosed());
        LOG.debug("store=postgres event=compacted rows={}", rows);
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private boolean awaitClose(Duration longest) {
        try {
            return closed.await(longest.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return true;
        }
    }

    @Override
    public void close() {
        closed.countDown();
        line.close();
        GroupCommit.join(thread);
    }
}
