package dev.highlander.ownership.internal;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the threads that renew leases and notify listeners.
 *
 * <p>They are platform threads. Virtual threads share their carrier threads with the application and are not preempted,
 * so a long computation in the application could delay a renewal past its deadline.
 */
public final class LibraryThreads {
    private static final long IDLE_SECONDS = 2;

    private LibraryThreads() {}

    /** A builder of daemon threads. */
    public static Thread.Builder named(String name) {
        return Thread.ofPlatform().daemon().name(name);
    }

    /** Runs each task at once, on an idle thread or a new one. It needs no closing. */
    public static ExecutorService unbounded(String name) {
        return new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(),
                pooled(name));
    }

    /** Runs tasks in order on up to {@code limit} threads. It needs no closing. */
    public static ExecutorService bounded(String name, int limit) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(limit, limit, IDLE_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), pooled(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static ThreadFactory pooled(String name) {
        return named(name).inheritInheritableThreadLocals(false).factory();
    }
}
