package dev.highlander.app.cli;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reports a start that takes too long, and ends one that a signal finds unfinished. It uses only platform threads and no logger, because the
 * scheduler of virtual threads or the logger may be what hangs.
 */
final class StartupWatchdog {
    /**
     * The waits of a watchdog.
     *
     * @param report until a start is reported as slow
     * @param interrupt from a signal until the start is interrupted
     * @param giveUp from the interrupt until the start is abandoned
     */
    record Timeouts(Duration report, Duration interrupt, Duration giveUp) {
        static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(60), Duration.ofSeconds(10),
                Duration.ofSeconds(5));
    }

    private final Thread starter;
    private final Timeouts timeouts;
    private final Consumer<String> errors;
    private final CountDownLatch finished = new CountDownLatch(1);
    // Guarded by this.
    private boolean interrupted;
    private volatile boolean threadDump = true;

    private StartupWatchdog(Thread starter, Timeouts timeouts, Consumer<String> errors) {
        this.starter = starter;
        this.timeouts = timeouts;
        this.errors = errors;
    }

    /** Watches the start that this thread runs. */
    static StartupWatchdog watch(Thread starter, Timeouts timeouts, Consumer<String> errors) {
        StartupWatchdog watchdog = new StartupWatchdog(starter, timeouts, errors);
        inBackground(() -> {
            if (!watchdog.finishesWithin(timeouts.report())) {
                watchdog.report("still starting after " + timeouts.report().toSeconds() + " s",
                        starter.getStackTrace());
            }
        });
        return watchdog;
    }

    /** Limits each report to one line. */
    void omitThreadDump() {
        threadDump = false;
    }

    /** Called when the start has succeeded or failed. Clears this watchdog's interrupt, which would disturb an orderly stop. */
    synchronized void finish() {
        if (interrupted && finished.getCount() > 0) {
            boolean _ = Thread.interrupted();
        }
        finished.countDown();
    }

    /**
     * Called after a signal. The start first gets time to finish, because only a complete one can stop its workloads in order.
     *
     * @return false if the start still hangs, so that the process has to be halted
     */
    boolean endStart() {
        if (finishesWithin(timeouts.interrupt())) {
            return true;
        }
        StackTraceElement[] stack = starter.getStackTrace();
        // In the background, because a write to a full pipe blocks.
        Thread reporter = inBackground(() -> report("a signal aborts the start", stack));
        try {
            reporter.join(Duration.ofSeconds(2));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        interruptStart();
        return finishesWithin(timeouts.giveUp());
    }

    private synchronized void interruptStart() {
        if (finished.getCount() > 0) {
            interrupted = true;
            starter.interrupt();
        }
    }

    private void report(String event, StackTraceElement[] stack) {
        String line = "highlander: " + event + "; it waits in " + ThreadDump.summary(stack);
        if (threadDump) {
            errors.accept(line + ". All threads:");
            errors.accept(ThreadDump.ofAllThreads());
        } else {
            errors.accept(line);
        }
    }

    private boolean finishesWithin(Duration timeout) {
        try {
            return finished.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static Thread inBackground(Runnable task) {
        return Thread.ofPlatform().daemon().name("startup-watchdog").start(task);
    }
}
