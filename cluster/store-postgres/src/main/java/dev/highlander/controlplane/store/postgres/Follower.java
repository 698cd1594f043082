package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.sequence.GroupCommit;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tails the log table and applies new batches to the {@link Replica}. It polls after a notification, for a linearizable
 * read, and periodically.
 *
 * <p>A linearizable read waits for a poll that started after the read did, and so sees every write acknowledged before
 * it. Concurrent reads share one poll.
 */
final class Follower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
    private static final Duration MIN_BACKOFF = Duration.ofMillis(20);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

    /** How often to reread the log's identity: a connection to a pooler survives a failover of the server behind it. */
    private static final int POLLS_PER_IDENTITY_CHECK = 64;

    /** Receives the log's identity on each new connection and periodically, as the database may have failed over. */
    interface LogIdentityListener {
        void at(String logIdentity);
    }

    private final LogDatabase database;
    private final LogTable table;
    private final SnapshotTable snapshots;
    private final Replica replica;
    private final Outage outage;
    private final RecoveryWriter recovery;
    private final LazyConnection line;
    private final Thread thread;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition wanted = lock.newCondition();
    private final Condition answered = lock.newCondition();

    // Guarded by lock. The number of the latest catch-up request.
    private long asked;
    private long served;
    private boolean pollRequested;
    private boolean closed;

    // Used only by the polling thread.
    private long polls;
    // Set once, before the thread starts.
    private LogIdentityListener identityListener = _ -> {};
    private LastSeen lastSeen = new LastSeen(null, System::nanoTime);

    Follower(LogDatabase database, LogTable table, SnapshotTable snapshots, Replica replica, Outage outage,
            RecoveryWriter recovery) {
        this.recovery = recovery;
        this.database = database;
        this.table = table;
        this.snapshots = snapshots;
        this.replica = replica;
        this.outage = outage;
        this.line = new LazyConnection(database);
        this.thread = Thread.ofPlatform().name("store-follower").daemon().unstarted(this::run);
    }

    /**
     * Reads the log to its end, then starts the thread that tails it.
     *
     * @param listener receives the log's identity
     * @param memory records the position reached
     */
    void start(LogIdentityListener listener, LastSeen memory) throws SQLException {
        identityListener = listener;
        lastSeen = memory;
        poll();
        memory.write(replica.state().position());
        thread.start();
    }

    /** Triggers a poll without waiting for it. */
    void requestPoll() {
        lock.lock();
        try {
            pollRequested = true;
            wanted.signal();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until the replica has every write that any server acknowledged before this call.
     *
     * @throws StoreException if the log cannot be read within the configured timeout, or the thread is interrupted
     */
    void catchUp() {
        long remaining = database.config().patience().toNanos();
        lock.lock();
        try {
            long ticket = ++asked;
            wanted.signal();
            while (served < ticket) {
                if (closed) {
                    throw new StoreException("the store is closed");
                }
                if (remaining <= 0 || outage.lasts(database.config().patience())) {
                    StoreException reason = outage.reason();
                    throw reason != null
                            ? new StoreException(String.valueOf(reason.getMessage()), reason)
                            : new StoreException(
                                    "PostgreSQL at " + database.config() + " did not return its newest revision within "
                                            + database.config().patience().toMillis() + " ms");
                }
                remaining = answered.awaitNanos(remaining);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException("interrupted while waiting for the newest revision", e);
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        Duration pause = MIN_BACKOFF;
        for (long round = await(database.config().pollInterval()); round >= 0;) {
            try {
                poll();
                lastSeen.note(replica.state().position());
                outage.over();
                serve(round);
                pause = MIN_BACKOFF;
                round = await(database.config().pollInterval());
            } catch (SQLException e) {
                round = failed(database.failure("read the log", e), pause);
                pause = longer(pause);
            } catch (RuntimeException e) {
                if (!isClosed()) {
                    LOG.error("store=postgres event=unreadable what='the log'", e);
                }
                round = failed(
                        new StoreException("the log in PostgreSQL at " + database.config() + " cannot be followed: "
                                + e.getMessage(), e),
                        pause);
                pause = longer(pause);
            }
        }
    }

    private long failed(StoreException reason, Duration pause) {
        if (!isClosed()) {
            outage.failed(reason);
        }
        lock.lock();
        try {
            answered.signalAll();
            long nanos = pause.toNanos();
            while (!closed && nanos > 0) {
                nanos = wanted.awaitNanos(nanos);
            }
            return closed ? -1 : asked;
        } catch (InterruptedException e) {
            return endedBy(e);
        } finally {
            lock.unlock();
        }
    }

    private static Duration longer(Duration pause) {
        Duration twice = pause.multipliedBy(2);
        return twice.compareTo(MAX_BACKOFF) < 0 ? twice : MAX_BACKOFF;
    }

    /** Waits until a poll is due. Returns the latest catch-up request that the poll will satisfy, or -1 if closed. */
    private long await(Duration longest) {
        lock.lock();
        try {
            long nanos = longest.toNanos();
            while (!closed && !pollRequested && asked == served && nanos > 0) {
                nanos = wanted.awaitNanos(nanos);
            }
            pollRequested = false;
            return closed ? -1 : asked;
        } catch (InterruptedException e) {
            return endedBy(e);
        } finally {
            lock.unlock();
        }
    }

    private static long endedBy(InterruptedException e) {
        // Unexpected: the thread is private and is never interrupted.
        LOG.error("store=postgres event=ended what='following the log'", e);
        return -1;
    }

    private void serve(long round) {
        lock.lock();
        try {
            served = Math.max(served, round);
            answered.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    /** Applies all new batches of the log. */
    private void poll() throws SQLException {
        if (line.open() || ++polls % POLLS_PER_IDENTITY_CHECK == 0) {
            identityListener.at(line.call(table::logIdentity));
        }
        while (true) {
            Position from = replica.state().position();
            LogTable.Tail tail = line.call(connection -> table.tail(connection, from.revision()));
            if (!continuesFrom(from, tail)) {
                reload(from);
                return;
            }
            for (LogRow row : tail.rows()) {
                if (row.revision() > from.revision().value()
                        && replica.offer(row) == Replica.OfferResult.OUT_OF_SEQUENCE) {
                    // The replica has since applied batches of a diverged log, or this log has changed. The next poll
                    // finds out which.
                    break;
                }
            }
            Position reached = replica.state().position();
            if (reached.revision().value() >= tail.newest()) {
                return;
            }
            if (reached.equals(from)) {
                throw new StoreException("the log in PostgreSQL at " + database.config() + " ends with revision "
                        + tail.newest() + ", but nothing in it follows revision " + from
                        + "; run highlander store check");
            }
        }
    }

    /** Whether the tail starts with the batch at {@code from} or with its successor. */
    private static boolean continuesFrom(Position from, LogTable.Tail tail) {
        List<LogRow> rows = tail.rows();
        if (rows.isEmpty()) {
            return false;
        }
        LogRow first = rows.getFirst();
        return first.revision() == from.revision().value()
                ? first.batch().equals(from.batch())
                : first.previous().equals(from.batch());
    }

    /** Reloads the whole state, because the log was compacted past this server's position or has diverged from it. */
    private void reload(Position from) throws SQLException {
        boolean lost = line.call(connection -> table.leap(connection, from.revision(), "leap"));
        if (lost) {
            LOG.error(
                    "store=postgres event=changes-lost revision={} what='the database at {} no longer has changes that had been"
                            + " acknowledged: it has been restored, or a standby that lagged has taken over; all clients relist'",
                    from.revision(), database.config());
        } else {
            LOG.warn(
                    "store=postgres event=left-behind revision={} what='the log was compacted past this revision; all clients of this"
                            + " server reload'",
                    from.revision());
        }
        Replica.State snapshot = snapshots.load(line);
        Replica.State state = lost
                ? recovery.run(line, snapshot, from.revision(), replica.state().root())
                : table.replay(line, replica, snapshot);
        replica.restart(state, lost);
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            wanted.signalAll();
            answered.signalAll();
        } finally {
            lock.unlock();
        }
        line.close();
        GroupCommit.join(thread);
        lastSeen.write(replica.state().position());
    }
}
