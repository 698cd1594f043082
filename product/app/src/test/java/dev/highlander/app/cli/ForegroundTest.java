package dev.highlander.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.cli.StartupWatchdog.Timeouts;
import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every timeout here is zero or never reached, so no result depends on the machine's speed. */
class ForegroundTest {
    private static final Duration NEVER = Duration.ofDays(1);

    @Test
    void aSlowStartSaysWhereItWaitsAndDumpsVirtualThreadsToo() throws InterruptedException {
        BlockingQueue<String> errors = new LinkedBlockingQueue<>();
        Semaphore store = new Semaphore(0);
        Thread starter = Thread.ofVirtual().name("virtual-starter").start(() -> openStore(store));
        try {
            await().atMost(Duration.ofMinutes(1)).until(store::hasQueuedThreads);

            StartupWatchdog.watch(starter, new Timeouts(Duration.ZERO, NEVER, NEVER), errors::add);

            assertThat(errors.take()).contains("still starting after 0 s; it waits in ForegroundTest.openStore.");
            assertThat(errors.take()).contains("virtual-starter");
        } finally {
            store.release();
        }
    }

    @Test
    void aFinishedStartIsNeitherReportedNorInterrupted() {
        List<String> errors = new ArrayList<>();
        StartupWatchdog watchdog = StartupWatchdog.watch(Thread.currentThread(),
                new Timeouts(NEVER, Duration.ZERO, Duration.ZERO), errors::add);
        watchdog.finish();

        assertThat(watchdog.endStart()).isTrue();
        assertThat(Thread.interrupted()).isFalse();
        assertThat(errors).isEmpty();
    }

    @ParameterizedTest
    @Tag("integration")
    @CsvSource({"HANGS, 1, starting", "WAITS, 1, starting closed", "FINISHES_LATE, 0, starting stopped closed"})
    void sigtermEndsAnyStart(Start start, int exitCode, String steps, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = ChildProcesses
                .start(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-cp", System.getProperty("java.class.path"),
                        Start.class.getName(), start.name()).redirectOutput(output.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD));
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.readString(output).contains("starting"));

            process.destroy();

            assertThat(process.waitFor()).isEqualTo(exitCode);
            assertThat(String.join(" ", Files.readAllLines(output))).isEqualTo(steps);
        } finally {
            process.destroyForcibly();
        }
    }

    private static void openStore(Semaphore store) {
        store.acquireUninterruptibly();
    }

    /** A program whose start ignores an interrupt, fails by it, or finishes just as it arrives. */
    enum Start {
        HANGS,
        WAITS,
        FINISHES_LATE;

        public static void main(String[] arguments) throws IOException, InterruptedException {
            Start start = valueOf(arguments[0]);
            Foreground.run(start::run, new Timeouts(NEVER, Duration.ZERO, start == HANGS ? Duration.ZERO : NEVER));
        }

        private void run(CountDownLatch stop) throws InterruptedException {
            System.out.println("starting");
            try {
                switch (this) {
                    case HANGS -> new Semaphore(0).acquireUninterruptibly();
                    case WAITS -> new Semaphore(0).acquire();
                    case FINISHES_LATE -> awaitInterrupt();
                }
                stop.await();
                System.out.println("stopped");
            } finally {
                System.out.println("closed");
            }
        }

        private static void awaitInterrupt() {
            try {
                new Semaphore(0).acquire();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
