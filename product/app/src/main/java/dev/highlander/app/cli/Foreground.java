package dev.highlander.app.cli;

import dev.highlander.ownership.internal.CarrierWatchdog;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ExitCode;

/**
 * Runs a command until Ctrl-C or SIGTERM, then stops it cleanly and exits with code 0.
 *
 * <p>A job is starting until it first waits for its stop latch, or reads it. A slow start is reported on standard
 * error. If a start does not finish soon after a signal, the process exits with code 1.
 */
public final class Foreground {
    /** The name of the JDK's thread. */
    private static final String RECORDING_HOOK = "JFR Shutdown Hook";
    private static final Duration RECORDING_PATIENCE = Duration.ofSeconds(10);

    private Foreground() {}

    /** The work of a long-running command. */
    @FunctionalInterface
    public interface Job {
        /**
         * Runs until it is stopped, and returns once everything is closed.
         *
         * @param stop opens when the job must stop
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
            // After a signal the JVM would exit with the signal's code, even after a clean stop.
            int code = watchdog.endStart() ? ended.join() : ExitCode.SOFTWARE;
            awaitRecording();
            Runtime.getRuntime().halt(code);
        });
        Runtime.getRuntime().addShutdownHook(hook);
        int code = ExitCode.SOFTWARE;
        CarrierWatchdog.ensureRunning();
        try {
            job.run(stop);
            code = ExitCode.OK;
        } finally {
            watchdog.finish();
            leave(hook, ended, code);
        }
        return code;
    }

    /** Waits for the shutdown hook that writes a flight recording, because halting would truncate the file. */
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

    /** Passes the exit code to a shutdown that is in progress, or else removes the shutdown hook. */
    private static void leave(Thread hook, CompletableFuture<Integer> ended, int code) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            ended.complete(code);
        }
    }

    /** Notifies the watchdog when the job first checks for a stop. */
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
