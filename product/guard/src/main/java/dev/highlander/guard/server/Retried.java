package dev.highlander.guard.server;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The turns of one thread. A turn that fails is repeated, and only the first failure in a row is logged. */
final class Retried {
    private static final Duration RETRY = Duration.ofMillis(500);

    private final String what;
    private final Consumer<String> log;
    private boolean failing;

    interface Turn {
        /** Returns how long to sleep. */
        Duration run() throws IOException;
    }

    /** {@code what} completes the sentence "cannot …". */
    Retried(String what, Consumer<String> log) {
        this.what = what;
        this.log = log;
    }

    /** Takes a turn, and sleeps until the next one is due or it is woken. Returns false if the thread is interrupted. */
    boolean runAndSleep(Turn turn, Semaphore wakeUp) {
        Duration pause = RETRY;
        try {
            pause = turn.run();
            failing = false;
        } catch (IOException | RuntimeException e) {
            if (!failing && !Thread.currentThread().isInterrupted()) {
                log.accept("cannot " + what + "; trying again error=\"" + e + "\"");
            }
            failing = true;
        }
        try {
            if (wakeUp.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS)) {
                wakeUp.drainPermits();
            }
            return true;
        } catch (InterruptedException _) {
            return false;
        }
    }
}
