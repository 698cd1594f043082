package dev.highlander.ownership.redis;

import io.netty.util.concurrent.EventExecutor;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * An executor that uses the I/O thread of the connection that responded last. A command has to pass through that thread
 * anyway, so requests that arrive before it wakes can be batched without extra delay. Thread-safe.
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
