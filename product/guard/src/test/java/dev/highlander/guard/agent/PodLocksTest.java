package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testsupport.ChildProcesses;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class PodLocksTest {

    private final PodLocks locks = new PodLocks();
    private final Path file;

    PodLocksTest(@TempDir Path folder) {
        file = folder.resolve("lock");
    }

    @Test
    void anAgentWaitsForItsPredecessorButNotForAnotherPod() throws Exception {
        Closeable first = locks.acquire("pod", file);
        Future<Closeable> second = acquireAndExpectToWait();
        locks.acquire("another pod", file.resolveSibling("other")).close();

        first.close();
        second.get().close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anAgentWaitsForAPredecessorInAnotherProcess() throws Exception {
        // Java's locks are those of fcntl, which flock(1) does not take.
        Process other = ChildProcesses.start(new ProcessBuilder("perl", "-MFcntl", "-e",
                "open F, '>', shift; $lock = pack 's x30', F_WRLCK; fcntl F, F_SETLK, $lock or die; syswrite STDOUT, '.'; <STDIN>",
                file.toString()));
        try {
            assertThat(other.getInputStream().read()).isEqualTo('.');
            Future<Closeable> second = acquireAndExpectToWait();

            other.getOutputStream().close();
            second.get().close();
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void aLockThatCannotBeTakenStartsNoAgentAndBlocksNoLaterOne() throws Exception {
        assertThatThrownBy(() -> locks.acquire("pod", file.resolve("missing"))).isInstanceOf(IOException.class);

        locks.acquire("pod", file).close();
    }

    private Future<Closeable> acquireAndExpectToWait() {
        FutureTask<Closeable> lock = new FutureTask<>(() -> locks.acquire("pod", file));
        Thread.ofPlatform().daemon().start(lock);
        assertThatThrownBy(() -> lock.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        return lock;
    }
}
