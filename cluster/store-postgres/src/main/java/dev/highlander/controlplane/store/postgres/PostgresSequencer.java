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
 * The sequencer of one server among several: one thread that does, for one batch after the other,
 *
 * <ol>
 *   <li>take everything that arrived while the last batch was on its way;
 *   <li>decide each change against the newest state that this server knows;
 *   <li>have the database append those that would take effect, in one call, which leaves out what others have come before;
 *   <li>show everything up to the batch;
 *   <li>answer: those that were kept; those that cannot take effect there. The few others wait for the next batch.
 * </ol>
 *
 * <p>A call whose answer is lost is made again with the same batch, which the log keeps once. If that goes on for too long the writers
 * are told that their changes may or may not come to be.
 */
final class PostgresSequencer implements Sequencer {
    private static final Logger LOG = LoggerFactory.getLogger(PostgresSequencer.class);
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(10);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

    /** While the database is away, it is tried so often; whoever writes in between is told at once. */
    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(1);

    private final Database database;
    private final LogTable table;
    private final Replica replica;
    private final Follower follower;
    private final Announcements announcements;
    private final Compaction compaction;
    private final StoreOptions options;
    /** The database cannot be reached. */
    private final Outage away;
    /** It can, and refuses: its disk is full, it is a standby. */
    private final Outage refusing;
    private final Line line;
    private final Encoder encoder = new Encoder();
    private final Inbox inbox;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);

    private final LongAdder commits = new LongAdder();
    private final LongAdder conflicts = new LongAdder();
    private final LongAdder batches = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder nanos = new LongAdder();

    /** Whether the last call failed. Only the sequencer's thread. */
    private boolean failedBefore;

    PostgresSequencer(Database database, LogTable table, Replica replica, Follower follower,
            Announcements announcements, Compaction compaction, StoreOptions options, Outage away) {
        this.database = database;
        this.table = table;
        this.replica = replica;
        this.follower = follower;
        this.announcements = announcements;
        this.compaction = compaction;
        this.options = options;
        this.away = away;
        this.refusing = new Outage("appending to the log", options.clock());
        this.line = new Line(database);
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

    /** {@inheritDoc} Its failure is that the database is away or refuses; it ends by itself when that does. */
    @Override
    public StoreStatistics.Writes writes() {
        StoreException trouble = away.trouble();
        return new StoreStatistics.Writes(inbox.size(), commits.sum(), conflicts.sum(), batches.sum(), bytes.sum(),
                nanos.sum(), trouble != null ? trouble : refusing.trouble());
    }

    private void run() {
        List<Pending> waiting = inbox.take();
        while (!waiting.isEmpty()) {
            List<Pending> again = List.of();
            try {
                again = carryOut(waiting);
            } catch (StoreException e) {
                fail(waiting, e);
            } catch (RuntimeException | Error e) {
                // Whatever it was: the log knows what was kept, and this server reads it there.
                LOG.error("store=postgres event=failed what='a batch of {} changes'", waiting.size(), e);
                fail(waiting, StoreException.undecided("it is not known whether the change was kept: " + e, e));
            }
            waiting = next(again);
        }
    }

    /** What is left over takes no more from the inbox than fills a batch, or the inbox would bound nothing. */
    private List<Pending> next(List<Pending> again) {
        if (again.isEmpty()) {
            return inbox.take();
        }
        boolean full = again.size() >= options.queueLength()
                || again.stream().mapToLong(Pending::size).sum() >= Plan.BATCH_BYTES;
        return full ? again : joined(again, inbox.poll());
    }

    private static List<Pending> joined(List<Pending> first, List<Pending> second) {
        List<Pending> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }

    /** Does what can be done at once, and returns what must be decided again. */
    private List<Pending> carryOut(List<Pending> waiting) {
        Replica.State state = replica.state();
        Plan plan = Plan.of(waiting, state.root(), state.position(), encoder);
        Batch batch = plan.batch();
        List<@Nullable Event> landed = null;
        if (batch == null) {
            // Somebody may have changed what these are refused for.
            try {
                follower.catchUp();
            } catch (StoreException e) {
                throw refused(e);
            }
        } else {
            replica.expect(batch);
            try {
                landed = land(batch);
            } finally {
                replica.expect(null);
            }
        }
        Root root = replica.state().root();
        List<Pending> again = new ArrayList<>();
        if (batch != null) {
            for (int i = 0; i < batch.changes().size(); i++) {
                Event event = landed == null ? null : landed.get(i);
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

    /** Refuses a change that can't take effect after what others have done. */
    private void settle(Pending pending, Root root, List<Pending> again) {
        if (root.decide(pending.change()) != null) {
            again.add(pending);
            return;
        }
        conflicts.increment();
        pending.answer().complete(new Outcome.Conflict(root.get(pending.change().key())));
    }

    /**
     * Brings a batch into the log and shows everything up to it.
     *
     * @return what became of its changes; null if nothing of it was kept
     * @throws StoreException if that can't be found out
     */
    private @Nullable List<@Nullable Event> land(Batch batch) {
        long began = options.clock().getAsLong();
        LogTable.Answer answer = append(batch, began);
        long time = options.clock().getAsLong() - began;
        if (!(answer instanceof LogTable.Answer.Kept(LogRow row)) || replica.offer(row) == Replica.Fit.MISFIT) {
            // Others have written in between: what they did comes first.
            try {
                follower.catchUp();
            } catch (StoreException e) {
                throw unheard(e);
            }
        }
        List<@Nullable Event> landed = batch.landed();
        if (landed == null) {
            if (batch.isForgotten() || answer instanceof LogTable.Answer.Kept) {
                throw unheard(new StoreException(
                        "PostgreSQL at " + database.config() + " no longer has what was written then"));
            }
            if (replica.state().position().equals(batch.base())) {
                // Deciding again would give the same batch and the same response, for ever.
                throw new IllegalStateException("the log rejects a batch decided at revision " + batch.base()
                        + ", but has nothing newer");
            }
            return null;
        }
        long count = landed.stream().filter(event -> event != null).count();
        commits.add(count);
        batches.increment();
        bytes.add(batch.payload().length);
        nanos.add(time);
        if (answer instanceof LogTable.Answer.Kept(LogRow row)) {
            announcements.kept(row, row.keys() == null ? batch.payload() : null);
        }
        options.observer().batchKept((int) count, batch.payload().length, Duration.ofNanos(time));
        return landed;
    }

    /** Calls the database until it answers, or patience ends. */
    private LogTable.Answer append(Batch batch, long began) {
        Duration patience = database.config().patience();
        StoreException known = away.reason();
        if (known != null && away.lasts(patience) && !away.isOlder(BETWEEN_TRIES)) {
            throw refused(known);
        }
        boolean sent = false;
        for (Duration pause = SHORTEST_PAUSE;; pause = longer(pause)) {
            try {
                boolean _ = line.open();
                if (failedBefore) {
                    failedBefore = !line.call(this::confirmLog);
                }
                boolean repeated = sent;
                sent = true;
                LogTable.Answer answer = line.call(connection -> send(connection, batch, repeated));
                refusing.over();
                return answer;
            } catch (SQLException e) {
                failedBefore = true;
                StoreException failure = database.failure("append " + batch.changes().size() + " changes", e);
                (SqlErrors.isConnectionFailure(e) ? away : refusing).failed(failure);
                boolean patient = options.clock().getAsLong() - began < patience.toNanos() && !away.lasts(patience)
                        && !refusing.lasts(patience) && !Database.isForGood(e);
                if (!patient || awaitClose(pause)) {
                    throw sent ? unheard(failure) : refused(failure);
                }
            }
        }
    }

    /** Adds neither another waiting backend nor another unconfirmed batch while the synchronous standby is away. */
    private boolean confirmLog(Connection connection) throws SQLException {
        SynchronousStandby.requireNoneWaiting(connection, database.config().answerTimeout().dividedBy(2));
        table.confirm(connection);
        return true;
    }

    private LogTable.Answer send(Connection connection, Batch batch, boolean repeated) throws SQLException {
        LogTable.Answer answer = table.append(connection, batch, announcements.notice());
        if (repeated) {
            // Finding the batch of an earlier call writes nothing, and so waits for no standby.
            table.confirm(connection);
            if (answer instanceof LogTable.Answer.Kept(LogRow row) && !table.holds(connection, row)) {
                throw new SQLException("a pooler has switched to a server that lacks the batch", "08006");
            }
        }
        return answer;
    }

    private static StoreException refused(StoreException failure) {
        return new StoreException("the change was not begun: " + failure.getMessage(), failure);
    }

    private static StoreException unheard(StoreException failure) {
        return StoreException.undecided("it is not known whether the change was kept: " + failure.getMessage(),
                failure);
    }

    private static Duration longer(Duration pause) {
        Duration twice = pause.multipliedBy(2);
        return twice.compareTo(LONGEST_PAUSE) < 0 ? twice : LONGEST_PAUSE;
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
        announcements.close();
        compaction.close();
        follower.close();
        line.close();
    }
}
