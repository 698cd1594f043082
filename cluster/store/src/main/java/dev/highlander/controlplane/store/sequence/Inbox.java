package dev.highlander.controlplane.store.sequence;

import dev.highlander.controlplane.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The queue of changes for the next batch, bounded by count and by bytes.
 *
 * <p>Taking a batch swaps in an empty list, so the lock is held only briefly, whatever the batch's size.
 */
public final class Inbox {
    private final int mostChanges;
    private final long mostBytes;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition filled = lock.newCondition();
    private final Condition emptied = lock.newCondition();

    // Guarded by lock.
    private List<Pending> waiting = new ArrayList<>();
    private long bytes;
    private int awaited = 1;
    private @Nullable StoreException closed;

    /**
     * Creates an empty queue.
     *
     * @param mostChanges the maximum number of changes, 1 or more
     * @param mostBytes the maximum total size of their documents; a single change may exceed it
     */
    public Inbox(int mostChanges, long mostBytes) {
        this.mostChanges = mostChanges;
        this.mostBytes = mostBytes;
    }

    /**
     * Adds a change, waiting for room.
     *
     * @throws StoreException if the inbox is closed, or the thread was interrupted while it waited
     */
    public void put(Pending pending) {
        lock.lock();
        try {
            while (closed == null && !hasRoom(pending)) {
                emptied.await();
            }
            if (closed != null) {
                throw closed;
            }
            waiting.add(pending);
            bytes += pending.size();
            if (waiting.size() == awaited) {
                filled.signal();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException("interrupted before the change of " + pending.change().key() + " was begun", e);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until that many changes are queued, the timeout expires or the queue is closed. For the consumer thread
     * only.
     */
    void await(int changes, Duration longest) {
        lock.lock();
        try {
            awaited = changes;
            long left = longest.toNanos();
            while (closed == null && waiting.size() < changes && left > 0) {
                left = filled.awaitNanos(left);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            awaited = 1;
            lock.unlock();
        }
    }

    private boolean hasRoom(Pending pending) {
        return waiting.isEmpty() || (waiting.size() < mostChanges && bytes + pending.size() <= mostBytes);
    }

    /** Waits for changes and takes all; empty if the inbox was closed. */
    public List<Pending> take() {
        lock.lock();
        try {
            while (closed == null && waiting.isEmpty()) {
                filled.awaitUninterruptibly();
            }
            return poll();
        } finally {
            lock.unlock();
        }
    }

    /** Takes all queued changes without waiting. Returns none if the queue is closed. */
    public List<Pending> poll() {
        lock.lock();
        try {
            return closed == null ? drain() : List.of();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Rejects all further changes with {@code reason}, unless already closed.
     *
     * @return the changes that were still queued
     */
    public List<Pending> close(StoreException reason) {
        lock.lock();
        try {
            if (closed == null) {
                closed = reason;
            }
            filled.signalAll();
            return drain();
        } finally {
            lock.unlock();
        }
    }

    boolean isClosed() {
        lock.lock();
        try {
            return closed != null;
        } finally {
            lock.unlock();
        }
    }

    private List<Pending> drain() {
        List<Pending> taken = waiting;
        waiting = new ArrayList<>();
        bytes = 0;
        emptied.signalAll();
        return taken;
    }

    public int size() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }
}
