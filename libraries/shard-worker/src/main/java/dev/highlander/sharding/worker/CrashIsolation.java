package dev.highlander.sharding.worker;

import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Finds the object that crashes workers. The {@link CrashJournal} tells which tasks were in flight when a worker died.
 * Each of these suspects then runs alone, so that another crash has only one possible cause. Thread-safe.
 */
final class CrashIsolation {
    private final Failures failures;
    private final CrashJournal journal;
    private final Processing processing;
    private final int maxTasks;
    private final InstantSource clock;
    /** A task takes one permit, and a suspect of a crash all of them. */
    private final Semaphore permits;

    CrashIsolation(Failures failures, CrashJournal journal, Processing processing, int maxTasks, InstantSource clock) {
        this.failures = failures;
        this.journal = journal;
        this.processing = processing;
        this.maxTasks = maxTasks;
        this.clock = clock;
        this.permits = new Semaphore(maxTasks, true);
    }

    boolean mustRunAlone(Key key) {
        Failure failure = failures.get(key);
        return failure != null && failure.suspected() && !failure.dead();
    }

    /**
     * Waits until a task may run.
     *
     * @return false if it must run alone, and the others have not ended within the processing timeout
     */
    boolean acquire(boolean alone) throws InterruptedException {
        if (alone) {
            return permits.tryAcquire(maxTasks, processing.timeout().toMillis(), TimeUnit.MILLISECONDS);
        }
        permits.acquire();
        return true;
    }

    /** Undoes a successful {@link #acquire}. */
    void release(boolean alone) {
        permits.release(alone ? maxTasks : 1);
    }

    /** Whether the next attempt at an object needs {@link #recordStart} and {@link #recordEnd}. */
    boolean needsJournal(Failure history) {
        return journal.records(history);
    }

    /** Records that a task is about to start. If this throws, the task must not start. */
    void recordStart(Key key, Failure history) {
        Failure ifCrashed = history.crashed(processing.attempts(), clock.millis());
        journal.begin(key, ifCrashed, history.suspected());
    }

    /** Records that the worker has survived a task. */
    void recordEnd(Key key, Failure history) {
        journal.end(key, history.suspected());
    }
}
