package dev.highlander.app.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs start-up steps in parallel. Closing waits for all of them, so that the clean-up after a failed start sees
 * everything that was started.
 */
public final class Aside implements AutoCloseable {
    // A start mostly loads classes, which would pin a virtual thread to one of the few carriers.
    private final ExecutorService threads = Executors
            .newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("start-", 0).factory());

    /** Creates an instance without steps. */
    public Aside() {}

    /** Starts a step in the background; {@link #of} returns its result. */
    public <T> Future<T> begin(Callable<T> step) {
        return threads.submit(step);
    }

    /** Waits for a step, and returns its result or rethrows its exception. */
    public static <T> T of(Future<T> begun) throws IOException, InterruptedException {
        try {
            return begun.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case InterruptedException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException(e.getCause());
            }
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
