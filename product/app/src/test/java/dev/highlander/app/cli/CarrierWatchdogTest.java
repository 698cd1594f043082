package dev.highlander.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class CarrierWatchdogTest {
    private static final int CARRIERS = 2;
    /** Enough to pin the first spare carriers too. */
    private static final int WAITERS = 5;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @ParameterizedTest
    @ValueSource(strings = {"command", "testkit"})
    void aJvmGoesOnAfterClassLoadingHasPinnedAllCarriers(String host, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = ChildProcesses
                .start(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
                        "-Djdk.virtualThreadScheduler.parallelism=" + CARRIERS, "-cp",
                        System.getProperty("java.class.path"), Deadlock.class.getName(), host)
                        .redirectErrorStream(true).redirectOutput(output.toFile()));
        try {
            boolean ended = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            assertThat(Files.readString(output)).contains("all threads have the class", "no spare carrier is left");
            assertThat(ended).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    /** A server command or a test, in which an unmounted thread holds a class's lock, and pinned threads wait for it on all carriers. */
    static final class Deadlock {
        private Deadlock() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            if (arguments[0].equals("command")) {
                Foreground.run(_ -> run());
                return;
            }
            try (TestCluster _ = TestCluster.start()) {
                run();
            }
        }

        private static void run() throws InterruptedException {
            Semaphore jar = new Semaphore(0);
            ClassLoader loader = new WaitingLoader(jar);
            String name = String.class.getName();
            Thread holder = load(() -> loader.loadClass(name));
            await().atMost(TIMEOUT).until(jar::hasQueuedThreads);
            List<Thread> waiters = new ArrayList<>();
            for (int i = 0; i < WAITERS; i++) {
                waiters.add(load(() -> Class.forName(name, false, loader)));
            }
            await().atMost(TIMEOUT).until(() -> blocked(waiters) >= CARRIERS);

            jar.release(1 + WAITERS);

            holder.join();
            for (Thread waiter : waiters) {
                waiter.join();
            }
            System.out.println("all threads have the class");
            await().atMost(TIMEOUT).until(() -> Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().equals("spare-carrier")));
            System.out.println("no spare carrier is left");
        }

        private static Thread load(Callable<Class<?>> loading) {
            return Thread.ofVirtual().start(new FutureTask<>(loading));
        }

        private static long blocked(List<Thread> threads) {
            return threads.stream().filter(thread -> thread.getState() == Thread.State.BLOCKED).count();
        }
    }

    /** Waits while it holds the lock of a class, as the JDK's loader does when another thread reads the same jar. */
    private static final class WaitingLoader extends ClassLoader {
        private final Semaphore jar;

        WaitingLoader(Semaphore jar) {
            this.jar = jar;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                jar.acquireUninterruptibly();
                return super.loadClass(name, resolve);
            }
        }
    }
}
