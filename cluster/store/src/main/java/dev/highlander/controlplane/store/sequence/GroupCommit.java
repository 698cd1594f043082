package dev.highlander.controlplane.store.sequence;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.StoreStatistics;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.controlplane.store.timeline.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sequencer of a single-process store, using group commit. One thread repeats these steps:
 * <ol>
 * <li>Take all changes that were queued while the previous batch was being written.
 * <li>Check each precondition against the state after the preceding changes, and assign the next revision.
 * <li>Append the events to the log with one write and one fsync.
 * <li>Publish the new state.
 * <li>Complete the writers' futures.
 * <li>Wake the watchers, unless the next batch is already waiting.
 * </ol>
 *
 * <p>A conflict within a batch is thus reported only once the winning change is durable, so no response reveals state
 * that a crash could undo.
 *
 * <p>If the log fails, for example on a full disk, changes are rejected until it can be reopened. Reopening is tried
 * before each batch and every second.
 */
public final class GroupCommit implements Sequencer {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    /**
     * How long waking the watchers may be delayed under load, in nanoseconds. One wake-up for several batches costs the
     * writers less. With an empty queue there is no delay.
     */
    private static final long MAX_WAKE_DELAY_NANOS = 1_000_000;
    /**
     * The number of concurrent writers from which a commit waits for more changes, like PostgreSQL's
     * {@code commit_siblings}. Otherwise a fast disk is synced every two or three changes, which takes CPU from the
     * writers.
     */
    private static final int COMMIT_SIBLINGS = 4;
    /**
     * The batch size to wait for. With 16 writers on two CPUs it measured 20% more throughput than not waiting; waiting
     * for all 16 leaves CPUs idle.
     */
    private static final int WANTED_BATCH = 8;
    private static final Duration COMMIT_DELAY = Duration.ofMillis(1);

    private static final Duration REOPEN_INTERVAL = Duration.ofSeconds(1);

    private final Timeline timeline;
    private final Log log;
    private final StoreOptions options;
    private final Inbox inbox;
    private final Thread thread;

    private final LongAdder commits = new LongAdder();
    private final LongAdder conflicts = new LongAdder();
    private final LongAdder batches = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder nanos = new LongAdder();
    private volatile @Nullable StoreException failure;

    /** When watchers were last woken, and the number of events since. Used only by the sequencer thread. */
    private long woken;

    private int unnotified;

    private GroupCommit(Timeline timeline, Log log, StoreOptions options) {
        this.timeline = timeline;
        this.log = log;
        this.options = options;
        this.inbox = new Inbox(options.queueLength(), options.queueBytes());
        this.thread = Thread.ofPlatform().name("store-sequencer").daemon().unstarted(this::run);
    }

    /**
     * Starts a sequencer at the timeline's newest revision.
     *
     * @param timeline the timeline, which must have no other publisher
     * @param log persists the batches; closed with the sequencer
     * @param options the queue limits, the clock and the observer
     */
    public static GroupCommit start(Timeline timeline, Log log, StoreOptions options) {
        GroupCommit sequencer = new GroupCommit(timeline, log, options);
        sequencer.thread.start();
        return sequencer;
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
    public StoreStatistics.Writes writes() {
        return new StoreStatistics.Writes(
                inbox.size(), commits.sum(), conflicts.sum(), batches.sum(), bytes.sum(), nanos.sum(), failure);
    }

    private void run() {
        List<Pending> batch = inbox.take();
        while (!batch.isEmpty()) {
            try {
                StoreException reason = failure == null ? null : reopen();
                if (reason == null) {
                    commit(batch);
                } else {
                    answer(batch, reason);
                }
            } catch (IOException e) {
                suspend(batch, e);
            } catch (RuntimeException | Error e) {
                // It is unknown what was persisted or published, so no further write may be acknowledged.
                fail(batch, e);
            }
            batch = failure == null ? next(batch.size()) : nextWhileFailing();
        }
    }

    private List<Pending> nextWhileFailing() {
        wakeFollowers();
        while (failure != null) {
            inbox.await(1, REOPEN_INTERVAL);
            if (inbox.size() > 0 || inbox.isClosed()) {
                break;
            }
            try {
                StoreException _ = reopen();
            } catch (RuntimeException | Error e) {
                fail(List.of(), e);
            }
        }
        return inbox.take();
    }

    private void suspend(List<Pending> batch, IOException cause) {
        StoreException reason = suspension(cause);
        failure = reason;
        LOG.error("store suspended revision={} reason=\"{}\"", timeline.newest().revision(), cause.getMessage());
        options.observer().failed(reason);
        try {
            log.rollBack();
            answer(batch, reason);
        } catch (IOException e) {
            cause.addSuppressed(e);
            answer(batch, StoreException.undecided(String.valueOf(reason.getMessage()), cause));
        }
    }

    /** Returns why the log still fails, or null if it works again. */
    private @Nullable StoreException reopen() {
        try {
            log.rollBack();
            log.reopen(timeline.newest().revision().next());
            failure = null;
            LOG.warn("store resumed revision={}", timeline.newest().revision());
        } catch (IOException e) {
            LOG.debug("store still suspended", e);
        }
        return failure;
    }

    private StoreException suspension(IOException cause) {
        return new StoreException("the store accepts no more changes: those after revision "
                + timeline.newest().revision() + " could not be written (" + cause.getMessage()
                + "); reads go on, and writes resume by themselves once the disk takes them", cause);
    }

    private List<Pending> next(int answered) {
        int queued = inbox.size();
        int writers = answered + queued;
        boolean onDisk = bytes.sum() > 0;
        if (onDisk && writers >= COMMIT_SIBLINGS && queued < WANTED_BATCH) {
            wakeFollowers();
            inbox.await(Math.min(writers, WANTED_BATCH), COMMIT_DELAY);
            return inbox.take();
        }
        List<Pending> waiting = inbox.poll();
        long now = options.clock().getAsLong();
        if (!waiting.isEmpty() && now - woken < MAX_WAKE_DELAY_NANOS && unnotified < options.keepEvents() / 8) {
            return waiting;
        }
        wakeFollowers();
        return waiting.isEmpty() ? inbox.take() : waiting;
    }

    private void wakeFollowers() {
        timeline.wakeFollowers();
        woken = options.clock().getAsLong();
        unnotified = 0;
    }

    private void commit(List<Pending> batch) throws IOException {
        Root root = timeline.newest();
        List<Outcome> outcomes = new ArrayList<>(batch.size());
        List<Event> events = new ArrayList<>(batch.size());
        for (Pending pending : batch) {
            Event event = root.decide(pending.change());
            if (event == null) {
                outcomes.add(new Outcome.Conflict(root.get(pending.change().key())));
            } else {
                outcomes.add(new Outcome.Committed(event));
                events.add(event);
                root = root.after(event);
            }
        }
        if (!events.isEmpty()) {
            keep(events, root);
        }
        conflicts.add(batch.size() - events.size());
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).answer().complete(outcomes.get(i));
        }
    }

    private void keep(List<Event> events, Root root) throws IOException {
        long began = options.clock().getAsLong();
        long written = log.append(events);
        long time = options.clock().getAsLong() - began;
        timeline.show(events, root);
        unnotified += events.size();
        commits.add(events.size());
        batches.increment();
        bytes.add(written);
        nanos.add(time);
        log.published(root);
        options.observer().batchKept(events.size(), written, Duration.ofNanos(time));
    }

    private void fail(List<Pending> batch, Throwable cause) {
        Revision newest = timeline.newest().revision();
        StoreException reason = new StoreException(
                "the store accepts no more changes: those after revision " + newest + " could not be written (" + cause
                        + "); reads go on; restart the server",
                cause);
        failure = reason;
        LOG.error("store failed revision={} waiting={}", newest, batch.size(), cause);
        List<Pending> later = inbox.close(reason);
        options.observer().failed(reason);
        answer(batch, reason);
        answer(later, reason);
    }

    private static void answer(List<Pending> unanswered, StoreException reason) {
        for (Pending pending : unanswered) {
            pending.answer().completeExceptionally(reason);
        }
    }

    @Override
    public void close() {
        StoreException reason = new StoreException("the store is closed");
        answer(inbox.close(reason), reason);
        join(thread);
        log.close();
    }

    /** Waits uninterruptibly for a thread that has been told to stop. */
    public static void join(Thread ending) {
        if (ending.equals(Thread.currentThread())) {
            // The store is being closed from a commit callback. The thread exits after completing the remaining
            // futures.
            return;
        }
        boolean interrupted = false;
        while (ending.isAlive()) {
            try {
                ending.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
