package dev.highlander.guard.internal.lock;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Prints on a thread of its own: standard error may be a full pipe or a stopped terminal, and renewals must not wait for it. */
final class Messages implements AutoCloseable {
    private final ExecutorService printer = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().name("lock-messages").daemon().factory());
    private final Consumer<String> output;
    private final boolean quiet;

    Messages(Consumer<String> output, boolean quiet) {
        this.output = output;
        this.quiet = quiet;
    }

    void progress(String line) {
        if (!quiet) {
            error(line);
        }
    }

    void error(String line) {
        printer.execute(() -> output.accept(line));
    }

    /** Waits until everything is printed. */
    @Override
    public void close() {
        printer.close();
    }
}
