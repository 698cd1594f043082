package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.StoreStatistics;
import dev.highlander.controlplane.store.format.Encoder;
import dev.highlander.controlplane.store.sequence.GroupCommit;
import dev.highlander.controlplane.store.sequence.Inbox;
import dev.highlander.controlplane.store.sequence.Pending;
import dev.highlander.controlplane.store.sequence.Sequencer;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.postgres.SynchronousStandby;
import dev.highlander.postgres.internal.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits one API server's changes to the shared log, using group commit. A single thread repeats these steps:
 * <ol>
 * <li>Take all changes that were queued during the previous batch.
 * <li>Check their preconditions against the local replica.
 * <li>Append those that pass in one call. The database drops any that conflict with another server's writes.
 * <li>Bring the replica up to the end of the batch.
 * <li>Complete the changes that were committed or whose preconditions fail. Retry the rest in the next batch.
 * </ol>
 *
 * <p>Appending is idempotent, so a call whose response is lost is retried with the same batch. After the timeout, the
 * changes fail with an unknown outcome.
 */
final class PostgresSequencer implements Sequencer {
    private static final Logger LOG = LoggerFactory.getLogger(PostgresSequencer.class);
    private static final Duration MIN_BACKOFF = Duration.ofMillis(10);
    private static final Duration MAX_BACKOFF = Duration.ofMillis(500);

    /** The interval between attempts during a long outage. Writes in between fail fast. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final LogDatabase database;
    private final LogTable table;
    private final Replica replica;
    private final Follower follower;
    private final ChangeNotifier notifier;
    private final Compaction compaction;
    private final StoreOptions options;
    /** The database cannot be reached. */
    private final Outage unreachable;
    /** The database is reachable but rejects writes, for example because its disk is full or it is a standby. */
    private final Outage refusing;
    private final LazyConnection line;
    private final Encoder encoder = new Encoder();
    private final Inbox inbox;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);

    private final LongAdder commits = new LongAdder();
    private final LongAdder conflicts = new LongAdder();
    private final LongAdder batches = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder nanos = new LongAdder();

    /** Whether the last call failed. Used only by the sequencer thread. */
    private boolean failedBefore;

    PostgresSequencer(LogDatabase database, LogTable table, Replica replica, Follower follower,
            ChangeNotifier notifier, Compaction compaction, StoreOptions options, Outage unreachable) {
        this.database = database;
        this.table = table;
        this.replica = replica;
        this.follower = follower;
        this.notifier = notifier;
        this.compaction = compaction;
        this.options = options;
        this.unreachable = unreachable;
        this.refusing = new Outage("appending to the log", options.clock());
        this.line = new LazyConnection(database);
        this.inbox = new Inbox(options.queueLength(), options.queueBytes());
        this.thread = Thread.ofPlatform().name("store-sequencer").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    @Override
    public CompletableFuture<Outcome> submit(Change change) {
        Pending pending = new Pending(change);
        try {
            inbox.put(pending);
        } catch (StoreException e) {
            pending.answer().completeExceptionally(e);
        }
        return pending.answer();
    }

    @Override
    public void catchUp() {
        follower.catchUp();
    }

    /** {@inheritDoc} A failure is reported only while the database is unreachable or rejects writes. */
    @Override
    public StoreStatistics.Writes writes() {
        StoreException trouble = unreachable.trouble();
        return new StoreStatistics.Writes(inbox.size(), commits.sum(), conflicts.sum(), batches.sum(), bytes.sum(),
                nanos.sum(), trouble != null ? trouble : refusing.trouble());
    }

    private void run() {
        List<Pending> waiting = inbox.take();
        while (!waiting.isEmpty()) {
            List<Pending> again = List.of();
            try {
                again = processBatch(waiting);
            } catch (StoreException e) {
                fail(waiting, e);
            } catch (RuntimeException | Error e) {
                // It is safe to continue after any error: the follower learns from the log what was committed.
                LOG.error("store=postgres event=failed what='a batch of {} changes'", waiting.size(), e);
                fail(waiting, StoreException.undecided("it is not known whether the change was kept: " + e, e));
            }
            waiting = next(again);
        }
    }

    /**
     * Adds queued changes to the leftovers only if those do not fill a batch. Otherwise the queue's bound would have no
     * effect.
     */
    private List<Pending> next(List<Pending> again) {
        if (again.isEmpty()) {
            return inbox.take();
        }
        boolean full = again.size() >= options.queueLength()
                || again.stream().mapToLong(Pending::size).sum() >= BatchPlan.BATCH_BYTES;
        return full ? again : joined(again, inbox.poll());
    }

    private static List<Pending> joined(List<Pending> first, List<Pending> second) {
        List<Pending> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }

    /** Processes one batch, and returns the changes to retry in the next. */
    private List<Pending> processBatch(List<Pending> waiting) {
        Replica.State state = replica.state();
        BatchPlan plan = BatchPlan.of(waiting, state.root(), state.position(), encoder);
        Batch batch = plan.batch();
        List<@Nullable Event> committed = null;
        if (batch == null) {
            // The preconditions may have failed only because the replica is stale.
            try {
                follower.catchUp();
            } catch (StoreException e) {
                throw refused(e);
            }
        } else {
            replica.expect(batch);
            try {
                committed = land(batch);
            } finally {
                replica.expect(null);
            }
        }
        Root root = replica.state().root();
        List<Pending> again = new ArrayList<>();
        if (batch != null) {
            for (int i = 0; i < batch.changes().size(); i++) {
                Event event = committed == null ? null : committed.get(i);
                if (event == null) {
                    settle(batch.changes().get(i), root, again);
                } else {
                    batch.changes().get(i).answer().complete(new Outcome.Committed(event));
                }
            }
        }
        plan.refused().forEach(pending -> settle(pending, root, again));
        again.addAll(plan.later());
        return again;
    }

    /** Reports a conflict if the change's precondition fails in {@code root}, and otherwise schedules a retry. */
    private void settle(Pending pending, Root root, List<Pending> again) {
        if (root.decide(pending.change()) != null) {
            again.add(pending);
            return;
        }
        conflicts.increment();
        pending.answer().complete(new Outcome.Conflict(root.get(pending.change().key())));
    }

    /**
     * Appends a batch and brings the replica up to its end.
     *
     * @return the event of each change, or null if none was committed
     * @throws StoreException if the result cannot be determined
     */
    private @Nullable List<@Nullable Event> land(Batch batch) {
        long began = options.clock().getAsLong();
        LogTable.AppendResult answer = append(batch, began);
        long time = options.clock().getAsLong() - began;
        if (!(answer instanceof LogTable.AppendResult.Committed(LogRow row))
                || replica.offer(row) == Replica.OfferResult.OUT_OF_SEQUENCE) {
            // Other servers have appended batches, which must be applied first.
            try {
                follower.catchUp();
            } catch (StoreException e) {
                throw outcomeUnknown(e);
            }
        }
        List<@Nullable Event> committed = batch.committed();
        if (committed == null) {
            if (batch.isOutcomeUnknown() || answer instanceof LogTable.AppendResult.Committed) {
                throw outcomeUnknown(new StoreException(
                        "PostgreSQL at " + database.config() + " no longer has that part of the log"));
            }
            if (replica.state().position().equals(batch.base())) {
                // A retry would produce the same batch and the same response forever.
                throw new IllegalStateException("the log rejects a batch decided at revision " + batch.base()
                        + ", but has nothing newer");
            }
            return null;
        }
        long count = committed.stream().filter(event -> event != null).count();
        commits.add(count);
        batches.increment();
        bytes.add(batch.payload().length);
        nanos.add(time);
        if (answer instanceof LogTable.AppendResult.Committed(LogRow row)) {
            notifier.publish(row, row.keys() == null ? batch.payload() : null);
        }
        options.observer().batchKept((int) count, batch.payload().length, Duration.ofNanos(time));
        return committed;
    }

    /** Retries the append with backoff until the database responds or the timeout expires. */
    private LogTable.AppendResult append(Batch batch, long began) {
        Duration timeout = database.config().patience();
        StoreException known = unreachable.reason();
        if (known != null && unreachable.lasts(timeout) && !unreachable.isOlder(RETRY_INTERVAL)) {
            throw refused(known);
        }
        boolean sent = false;
        for (Duration pause = MIN_BACKOFF;; pause = longer(pause)) {
            try {
                boolean _ = line.open();
                if (failedBefore) {
                    failedBefore = !line.call(this::confirmLog);
                }
                boolean repeated = sent;
                sent = true;
                LogTable.AppendResult answer = line.call(connection -> send(connection, batch, repeated));
                refusing.over();
                return answer;
            } catch (SQLException e) {
                failedBefore = true;
                StoreException failure = database.failure("append " + batch.changes().size() + " changes", e);
                (SqlErrors.isConnectionFailure(e) ? unreachable : refusing).failed(failure);
                boolean mayRetry = options.clock().getAsLong() - began < timeout.toNanos()
                        && !unreachable.lasts(timeout)
                        && !refusing.lasts(timeout) && !LogDatabase.isForGood(e);
                if (!mayRetry || awaitClose(pause)) {
                    throw sent ? outcomeUnknown(failure) : refused(failure);
                }
            }
        }
    }

    /**
     * Fails while the synchronous standby is down, so that waiting backends and unreplicated batches do not pile up.
     */
    private boolean confirmLog(Connection connection) throws SQLException {
        SynchronousStandby.requireNoneWaiting(connection, database.config().answerTimeout().dividedBy(2));
        table.confirm(connection);
        return true;
    }

    private LogTable.AppendResult send(Connection connection, Batch batch, boolean repeated) throws SQLException {
        LogTable.AppendResult answer = table.append(connection, batch, notifier.notifyPayload());
        if (repeated) {
            // A retry that finds its batch already in the log writes nothing, so it has not waited for the standby.
            table.confirm(connection);
            if (answer instanceof LogTable.AppendResult.Committed(LogRow row) && !table.holds(connection, row)) {
                throw new SQLException("a pooler has switched to a server that lacks the batch", "08006");
            }
        }
        return answer;
    }

    private static StoreException refused(StoreException failure) {
        return new StoreException("the change was not attempted: " + failure.getMessage(), failure);
    }

    private static StoreException outcomeUnknown(StoreException failure) {
        return StoreException.undecided("it is not known whether the change was kept: " + failure.getMessage(),
                failure);
    }

    private static Duration longer(Duration pause) {
        Duration twice = pause.multipliedBy(2);
        return twice.compareTo(MAX_BACKOFF) < 0 ? twice : MAX_BACKOFF;
    }

    private boolean awaitClose(Duration longest) {
        try {
            return closed.await(longest.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return true;
        }
    }

    private static void fail(List<Pending> unanswered, StoreException reason) {
        for (Pending pending : unanswered) {
            pending.answer().completeExceptionally(reason);
        }
    }

    @Override
    public void close() {
        StoreException reason = new StoreException("the store is closed");
        fail(inbox.close(reason), reason);
        closed.countDown();
        GroupCommit.join(thread);
        notifier.close();
        compaction.close();
        follower.close();
        line.close();
    }
}
