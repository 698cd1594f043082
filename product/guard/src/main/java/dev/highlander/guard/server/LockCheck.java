package dev.highlander.guard.server;

import dev.highlander.guard.agent.MemoryFile;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * Knows when a server's locks were last found to name its programs. Nobody renews a lock, so only this check notices one that was deleted,
 * or lost with the database's changes. Thread-safe.
 */
final class LockCheck {
    /** Leaves time for retries before {@link LockRecords#CHECK_LIMIT}. */
    private static final Duration INTERVAL = Duration.ofMinutes(3);

    private final MemoryFile file;
    private final TimeSource time;
    private final Semaphore due = new Semaphore(0);
    // Guarded by this: when the last complete check began, and whether something has cast doubt on it.
    private long checkedAt;
    private long doubts;
    private long doubtsChecked;

    /** A server without the file has no lock yet. */
    LockCheck(Path file, TimeSource time) throws IOException {
        this.file = new MemoryFile(file);
        this.time = time;
        String saved = this.file.load();
        this.checkedAt = saved.isEmpty() ? time.nanos() : Long.parseLong(saved);
        this.file.save(Long.toString(checkedAt));
    }

    /** Released when a check is needed before its time. */
    Semaphore due() {
        return due;
    }

    /** Only a check that begins after this call counts. */
    synchronized void invalidate() {
        doubts++;
        due.release();
    }

    synchronized boolean isValid() {
        return doubtsChecked == doubts && time.since(checkedAt).compareTo(LockRecords.CHECK_LIMIT) < 0;
    }

    /** Checks the locks, and returns when to do so again. Call it from one thread. */
    Duration run(Locks locks) throws IOException {
        long began = time.nanos();
        long doubtsBefore = doubts();
        locks.check();
        file.save(Long.toString(began));
        synchronized (this) {
            checkedAt = began;
            doubtsChecked = doubtsBefore;
        }
        return INTERVAL;
    }

    private synchronized long doubts() {
        return doubts;
    }
}
