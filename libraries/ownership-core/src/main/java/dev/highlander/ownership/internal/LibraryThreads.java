package dev.highlander.ownership.internal;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads on which leases are kept and their losses announced. They are platform threads: virtual threads are not preempted, and share
 * their carriers with the application, whose computations would hold them up past any deadline.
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
