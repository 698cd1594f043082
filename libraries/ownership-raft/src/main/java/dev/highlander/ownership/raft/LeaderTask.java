package dev.highlander.ownership.raft;

import dev.highlander.ownership.Loss;
import dev.highlander.ownership.OwnedTask;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipListener;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.ownership.StaleEpochException;
import dev.highlander.ownership.internal.ExponentialBackoff;
import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task on its own thread while the node is the leader, for {@link RaftNode#whileLeader}. The loss callback
 * returns only after the task has stopped.
 *
 * <p>If the task ends while the node is still the leader:
 * <ol>
 * <li>After a normal return, it runs again only when the node next gains the leadership.
 * <li>After a failure, the node tries to transfer the leadership, since the fault may be local. If the leadership stays
 *     or returns, the task restarts with exponential backoff, so a task that fails everywhere does not cause constant
 *     transfers.
 * <li>If a fenced target rejected its epoch as stale, the ownership is marked as fenced and given up.
 * <li>If too little lease time remained for an action, it restarts after the initial backoff, since the lease may be
 *     renewed.
 * </ol>
 */
final class LeaderTask implements OwnershipListener {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTask.class);
    static final Duration INITIAL_BACKOFF = Duration.ofSeconds(1);
    /** The maximum backoff. A run that lasts longer than this resets the backoff. */
    static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

    private final String group;
    private final OwnedTask task;
    private final TimeSource time;
    private final Supplier<CompletionStage<Void>> transferLeadership;
    /** Accessed only by the listener callbacks, which never run concurrently. */
    private @Nullable Thread thread;
    // Accessed only by the task's thread, of which there is one at a time.
    private Duration pause = Duration.ZERO;
    private long paused;

    /**
     * Creates the listener.
     *
     * @param group the group's name, for logging
     * @param time the clock for the backoff
     * @param transferLeadership transfers the leadership; completes when another node has taken over
     */
    LeaderTask(String group, OwnedTask task, TimeSource time, Supplier<CompletionStage<Void>> transferLeadership) {
        this.group = group;
        this.task = task;
        this.time = time;
        this.transferLeadership = transferLeadership;
        this.paused = time.nanos();
    }

    @Override
    public void gained(Ownership ownership) {
        thread = LibraryThreads.named("leader-of-" + group).start(() -> lead(ownership));
    }

    @Override
    public void lost(Ownership ownership, Loss loss) {
        Thread running = thread;
        if (running == null) {
            return;
        }
        running.interrupt();
        try {
            running.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread = null;
    }

    /** The main loop of the task's thread. */
    private void lead(Ownership ownership) {
        try {
            do {
                pause();
            } while (ownership.isHeld() && !run(ownership));
        } catch (InterruptedException e) {
            // The ownership has ended, so the thread exits.
        }
    }

    /** Runs the task once. Returns false if it should be retried during this leadership. */
    private boolean run(Ownership ownership) {
        long began = time.nanos();
        try {
            task.run(ownership);
            pause = Duration.ZERO;
            LOG.info("group={} epoch={} event=leader-task-done", group, ownership.epoch());
            return true;
        } catch (StaleEpochException e) {
            LOG.warn("group={} epoch={} event=leader-task-refused reason=\"{}\"", group, ownership.epoch(),
                    e.getMessage());
            ownership.markFenced(e);
            return true;
        } catch (OwnershipLostException e) {
            if (!e.isOver()) {
                LOG.info("group={} epoch={} event=leader-task-again reason=\"{}\"", group, ownership.epoch(),
                        e.getMessage());
                pauseFor(INITIAL_BACKOFF);
            }
            return e.isOver();
        } catch (Exception | Error e) {
            if (!ownership.isHeld()) {
                LOG.debug("group={} epoch={} event=leader-task-stopped", group, ownership.epoch(), e);
                return true;
            }
            fail(ownership, e, time.since(began));
            return false;
        }
    }

    private void fail(Ownership ownership, Throwable failure, Duration ran) {
        boolean again = !pause.isZero() && ran.compareTo(MAX_BACKOFF) <= 0;
        pauseFor(ExponentialBackoff.doubling(INITIAL_BACKOFF, MAX_BACKOFF).after(again ? pause : Duration.ZERO));
        LOG.error(
                "group={} epoch={} event=leader-task-failed here-again-after={}ms next=\"leadership is offered to others\"",
                group, ownership.epoch(), pause.toMillis(), failure);
        transferLeadership.get().whenComplete((ignored, nobody) -> {
            if (nobody != null) {
                LOG.info("group={} event=leader-task-stays reason=\"{}\"", group, RaftAdmin.reason(nobody));
            }
        });
    }

    private void pauseFor(Duration longest) {
        pause = longest;
        paused = time.nanos();
    }

    /** Waits for the rest of the backoff since the last failure, which may have been in an earlier leadership. */
    private void pause() throws InterruptedException {
        Duration left = pause.minus(time.since(paused));
        if (left.isPositive()) {
            CountDownLatch over = new CountDownLatch(1);
            TimeSource.Cancellable timer = time.after(left, over::countDown);
            try {
                over.await();
            } finally {
                timer.cancel();
            }
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
