package dev.highlander.controlplane.apiserver.expressions;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/**
 * Runs CEL compilation on a thread with a large stack. It recurses as deeply as the user's expression is nested, and
 * request threads have small stacks.
 */
final class LargeStack {
    /** Several times what CEL's maximum nesting depth needs. */
    private static final long BYTES = 32L << 20;

    private LargeStack() {}

    /** Runs {@code work} and returns its result or rethrows its exception. The wait is short and uninterruptible. */
    static <T> T call(Supplier<T> work) {
        FutureTask<T> task = new FutureTask<>(work::get);
        Thread.ofPlatform().name("rule-compiler").stackSize(BYTES).start(task);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof RuntimeException failure) {
                        throw failure;
                    }
                    throw new IllegalStateException("compiling failed", e.getCause());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
