package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.postgres.internal.LossRecovery;
import dev.highlander.controlplane.store.sequence.SequencedStore;
import dev.highlander.controlplane.store.timeline.Timeline;
import io.lettuce.core.RedisURI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a store in PostgreSQL (14 or later), which any number of API servers can share.
 *
 * <p>Each server caches all objects in memory, so reads and watches do not touch the database. A linearizable read
 * costs one query, which concurrent readers share. During a database outage, {@link Store#view()} and watches serve the
 * cached state, while writes and {@link Store#latest()} fail after the configured timeout. Recovery is automatic.
 */
public final class PostgresStore {
    private static final Logger LOG = LoggerFactory.getLogger(PostgresStore.class);
    private static final long RETRY_INTERVAL_NANOS = 250_000_000;

    private PostgresStore() {}

    /**
     * Opens the store, creating its tables if they are missing.
     *
     * <p>The option {@code segmentBytes} is ignored, and {@code snapshotBytes} is the log's growth between snapshots.
     *
     * @param config the connection settings
     * @param options the limits
     * @throws StoreException if the database is unusable or not reachable within the startup timeout; the message says
     *     what to do
     */
    public static Store open(PostgresStoreConfig config, StoreOptions options) {
        return open(config, new LastSeen(null, options.clock()), options, LossRecovery.NONE);
    }

    /**
     * Opens the store and records the last seen log position in a file, to detect changes that the database loses while
     * no server is running.
     *
     * @param memory a file that only this server uses; need not exist
     * @throws ChangesLostException if the database has lost changes that this server had seen
     * @throws StoreException if the database is unusable or unreachable
     */
    public static Store open(PostgresStoreConfig config, Path memory, StoreOptions options) {
        return open(config, memory, options, LossRecovery.NONE);
    }

    /** The same, and repairs the objects after a loss of changes. The type of its last parameter is no API. */
    public static Store open(PostgresStoreConfig config, Path memory, StoreOptions options, LossRecovery recovery) {
        return open(config, new LastSeen(memory, options.clock()), options, recovery);
    }

    private static Store open(PostgresStoreConfig config, LastSeen lastSeen, StoreOptions options,
            LossRecovery recovery) {
        LogDatabase database = new LogDatabase(config);
        long began = options.clock().getAsLong();
        for (boolean told = false;; told = true) {
            try {
                Schema.ensure(database);
                return open(database, lastSeen, options, recovery);
            } catch (SQLException e) {
                boolean mayRetry = options.clock().getAsLong() - began < config.startPatience().toNanos();
                if (!mayRetry || LogDatabase.isForGood(e) || Thread.currentThread().isInterrupted()) {
                    throw database.failure("open the store", e);
                }
                if (!told) {
                    LOG.warn("store=postgres event=waiting database={} reason='{}'", config, database.reason(e));
                }
                LockSupport.parkNanos(RETRY_INTERVAL_NANOS);
            }
        }
    }

    private static Store open(LogDatabase database, LastSeen lastSeen, StoreOptions options, LossRecovery recovery)
            throws SQLException {
        PostgresStoreConfig config = database.config();
        LogTable table = new LogTable(database);
        SnapshotTable snapshots = new SnapshotTable(database);
        Replica.State state;
        Optional<Revision> lost;
        try (LazyConnection line = new LazyConnection(database)) {
            lost = requireKnown(config, table, lastSeen, line);
            state = snapshots.load(line);
        }
        Timeline timeline = new Timeline(state.root(), options);
        Replica replica = new Replica(timeline, state.position().batch());
        RecoveryWriter writer = new RecoveryWriter(recovery, table, replica, options.clock());
        if (lost.isPresent()) {
            try (LazyConnection line = new LazyConnection(database)) {
                replica.restart(writer.run(line, state, lost.get(), null), true);
            }
        }
        Outage unreachable = new Outage("reaching the database", options.clock());
        Follower follower = new Follower(database, table, snapshots, replica, unreachable, writer);
        Outage hearing = new Outage("receiving change notifications", options.clock());
        RedisURI events = config.events();
        ChangeNotifier notifier = events == null
                ? new PostgresNotifier(database, follower, hearing)
                : new RedisNotifier(config, events, replica, follower, hearing);
        try {
            follower.start(notifier::setLogIdentity, lastSeen);
        } catch (SQLException | RuntimeException e) {
            notifier.close();
            follower.close();
            throw e;
        }
        notifier.start();
        Compaction compaction = new Compaction(database, snapshots, replica, options);
        compaction.start();
        PostgresSequencer sequencer = new PostgresSequencer(database, table, replica, follower, notifier,
                compaction,
                options, unreachable);
        sequencer.start();
        LOG.info("store=postgres event=opened database={} schema={} snapshot={} revision={} entries={}", config,
                database.schema(),
                state.root().revision(),
                timeline.newest().revision(), timeline.newest().tree().size());
        return new SequencedStore(timeline, sequencer);
    }

    /**
     * Fails if the database has lost changes that this server saw, unless the loss is accepted. Clients may have seen
     * them too.
     *
     * @return the last revision that this server saw, if its loss was accepted
     */
    private static Optional<Revision> requireKnown(PostgresStoreConfig config, LogTable table, LastSeen lastSeen,
            LazyConnection line)
            throws SQLException {
        Position before = lastSeen.read().orElse(null);
        OptionalLong newest = before == null
                ? OptionalLong.empty()
                : line.call(connection -> table.lost(connection, before));
        if (before == null || newest.isEmpty()) {
            return Optional.empty();
        }
        Revision seen = before.revision();
        if (!config.acceptLoss()) {
            throw new ChangesLostException(config, seen, newest.getAsLong());
        }
        boolean _ = line.call(connection -> table.leap(connection, seen, "leap"));
        LOG.warn("store=postgres event=loss-accepted revision={} database={}", seen, config);
        return Optional.of(seen);
    }
}
