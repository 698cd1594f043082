package dev.highlander.bench.election;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Polls for conditions in other processes. */
public final class Waiting {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration TIMER_LATE = Duration.ofSeconds(60);

    private Waiting() {}

    /** A condition to poll. */
    @FunctionalInterface
    public interface Condition {
        /** Whether the condition holds now. */
        boolean holds() throws ElectionException, InterruptedException;
    }

    /**
     * Polls until a condition holds.
     *
     * @param longest the timeout
     * @return false on a timeout
     */
    public static boolean until(TimeSource time, Duration longest, Condition condition)
            throws ElectionException, InterruptedException {
        long began = time.nanos();
        while (!condition.holds()) {
            if (time.since(began).compareTo(longest) >= 0) {
                return false;
            }
            pause(time, POLL_INTERVAL);
        }
        return true;
    }

    /** Sleeps, unless the duration is zero or negative. */
    public static void pause(TimeSource time, Duration length) throws InterruptedException {
        if (!length.isPositive()) {
            return;
        }
        CountDownLatch passed = new CountDownLatch(1);
        time.after(length, passed::countDown);
        if (!passed.await(length.plus(TIMER_LATE).toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("the timer did not fire");
        }
    }
}
