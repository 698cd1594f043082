package dev.highlander.ownership.redis;

import io.netty.util.concurrent.EventExecutor;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs work on the thread of the connection that answered last. A command has to get there anyway, so what is submitted until that thread
 * wakes can share one call without waiting for anything. Thread-safe.
 */
final class IoThreads implements Executor {
    private final Set<EventExecutor> all = new CopyOnWriteArraySet<>();
    private volatile Executor chosen = Runnable::run;

    void add(EventExecutor thread) {
        all.add(thread);
    }

    /** Chooses the calling thread, if it is one of them. */
    void chooseCurrent() {
        for (EventExecutor thread : all) {
            if (thread.inEventLoop()) {
                chosen = thread;
            }
        }
    }

    @Override
    public void execute(Runnable work) {
        try {
            chosen.execute(work);
        } catch (RejectedExecutionException closed) {
            work.run();
        }
    }
}
