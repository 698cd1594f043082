package dev.highlander.guard.agent;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadFactory;

/** Owns the threads and sockets of one pod's agent, so that the agent can end while its process goes on. Thread-safe. */
final class AgentScope implements ThreadFactory {
    private static final Duration INTERRUPT_INTERVAL = Duration.ofMillis(50);

    private final Thread.UncaughtExceptionHandler onError;
    // Guarded by this: both collections, and writes of the flag.
    private final Set<Thread> running = new HashSet<>();
    private final List<Closeable> resources = new ArrayList<>();
    private volatile boolean ended;

    /** {@code onError} must end the agent, which may not go on renewing without one of its threads. */
    AgentScope(Thread.UncaughtExceptionHandler onError) {
        this.onError = onError;
    }

    static String describeExit(Thread thread, Throwable error) {
        return "the agent exits thread=" + thread.getName() + " error=\"" + RepeatedTask.describe(error) + "\"";
    }

    void start(String name, Runnable task) {
        Thread thread = newThread(task);
        thread.setName(name);
        thread.start();
    }

    /** A thread that starts after the scope's end does nothing. */
    @Override
    public Thread newThread(Runnable task) {
        return Thread.ofPlatform().daemon().name("request").uncaughtExceptionHandler(onError).unstarted(() -> {
            if (enter()) {
                try {
                    task.run();
                } finally {
                    leave();
                }
            }
        });
    }

    /** Has a resource closed at the end. That must wake the threads that wait for it, unless an interrupt does. */
    synchronized void own(Closeable resource) {
        resources.add(resource);
    }

    boolean hasEnded() {
        return ended;
    }

    /** Ends the agent as a crash would, and returns only when none of its threads is left. */
    void end() throws InterruptedException {
        do {
            for (Closeable resource : takeResources()) {
                try {
                    resource.close();
                } catch (IOException | UncheckedIOException e) {
                    onError.uncaughtException(Thread.currentThread(), e);
                }
            }
        } while (!interruptAndWait());
    }

    private synchronized List<Closeable> takeResources() {
        ended = true;
        List<Closeable> taken = List.copyOf(resources);
        resources.clear();
        return taken;
    }

    /** Returns whether nothing is left. A thread may have opened another resource meanwhile. */
    @SuppressWarnings("WaitNotInLoop")
    private synchronized boolean interruptAndWait() throws InterruptedException {
        if (!running.isEmpty()) {
            running.forEach(Thread::interrupt);
            wait(INTERRUPT_INTERVAL.toMillis());
        }
        return running.isEmpty() && resources.isEmpty();
    }

    private synchronized boolean enter() {
        return !ended && running.add(Thread.currentThread());
    }

    private synchronized void leave() {
        running.remove(Thread.currentThread());
        if (running.isEmpty()) {
            notifyAll();
        }
    }
}
