package dev.highlander.app.lifecycle;

import dev.highlander.app.internal.log.BriefExceptions;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ExitCode;

/**
 * A command that stays until Ctrl-C or SIGTERM, stops cleanly, and leaves with code 0 then.
 *
 * <p>A job is starting until it first waits for its stop latch, or reads it. A slow start is reported on standard error. If a start does not
 * finish soon after a signal, the process exits with code 1.
 */
public final class Foreground {
    /** What the JDK calls it. */
    private static final String RECORDING_HOOK = "JFR Shutdown Hook";
    private static final Duration RECORDING_PATIENCE = Duration.ofSeconds(10);

    private Foreground() {}

    /** What is done in the foreground. */
    @FunctionalInterface
    public interface Job {
        /**
         * Does it.
         *
         * @param stop opens when it is to stop; returns once everything is closed
         */
        void run(CountDownLatch stop) throws IOException, InterruptedException;
    }

    /**
     * Runs a job.
     *
     * @return the exit code
     */
    public static int run(Job job) throws IOException, InterruptedException {
        return run(job, StartupWatchdog.Timeouts.DEFAULT);
    }

    static int run(Job job, StartupWatchdog.Timeouts timeouts) throws IOException, InterruptedException {
        Supervised.begin();
        StartupWatchdog watchdog = StartupWatchdog.watch(Thread.currentThread(), timeouts, System.err::println);
        if (BriefExceptions.isActive(LoggerFactory.getILoggerFactory())) {
            watchdog.omitThreadDump();
        }
        CountDownLatch stop = new StopLatch(watchdog);
        CompletableFuture<Integer> ended = new CompletableFuture<>();
        Thread hook = Thread.ofPlatform().name("stop").unstarted(() -> {
            stop.countDown();
            // After a signal the JVM would leave with the signal's code, however well all was closed.
            int code = watchdog.endStart() ? ended.join() : ExitCode.SOFTWARE;
            awaitRecording();
            Runtime.getRuntime().halt(code);
        });
        Runtime.getRuntime().addShutdownHook(hook);
        int code = ExitCode.SOFTWARE;
        try {
            job.run(stop);
            code = ExitCode.OK;
        } finally {
            watchdog.finish();
            leave(hook, ended, code);
        }
        return code;
    }

    /** A flight recording, if there is one, is written by a hook of its own, which the end would cut off. */
    private static void awaitRecording() {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals(RECORDING_HOOK)) {
                try {
                    thread.join(RECORDING_PATIENCE);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    /** Lets a shutdown that has begun go on with this code, or takes the hook away, because nothing is left to stop. */
    private static void leave(Thread hook, CompletableFuture<Integer> ended, int code) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            ended.complete(code);
        }
    }

    /** Tells the watchdog when the job begins to look out for a stop by itself. */
    private static final class StopLatch extends CountDownLatch {
        private final StartupWatchdog watchdog;

        StopLatch(StartupWatchdog watchdog) {
            super(1);
            this.watchdog = watchdog;
        }

        @Override
        public void await() throws InterruptedException {
            watchdog.finish();
            super.await();
        }

        @Override
        public boolean await(long timeout, TimeUnit unit) throws InterruptedException {
            watchdog.finish();
            return super.await(timeout, unit);
        }

        @Override
        public long getCount() {
            watchdog.finish();
            return super.getCount();
        }
    }
}
