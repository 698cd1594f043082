package dev.highlander.guard.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.api.SharedConnections;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.ownership.time.TimeSource.Cancellable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The test is the link. It stops the agent's thread at its first look at the clock, before the agent connects to anything. */
@Timeout(60)
class AgentSessionTest {

    private final Path folder;
    @AutoClose
    private final SocketChannel link;
    @AutoClose
    private final SocketChannel accepted;

    AgentSessionTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        for (String volume : List.of("agent", "gate", "credentials", "pod-credentials")) {
            Files.createDirectory(folder.resolve(volume));
        }
        try (ServerSocketChannel server = ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            link = SocketChannel.open(server.getLocalAddress());
            accepted = server.accept();
        }
    }

    @Test
    void aSuccessorGetsThePodOnlyAfterTheLastThreadOfItsPredecessor() throws Exception {
        CountDownLatch acting = new CountDownLatch(1);
        CompletableFuture<Boolean> lockedAtItsEnd = new CompletableFuture<>();
        Future<?> session = start(() -> {
            acting.countDown();
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
            lockedAtItsEnd.complete(isPodLocked());
            throw new IllegalStateException("interrupted");
        });
        acting.await();

        link.shutdownOutput();
        session.get();

        assertThat(lockedAtItsEnd).isCompletedWithValue(true);
        assertThat(isPodLocked()).isFalse();
    }

    @Test
    void aThreadThatDiesEndsItsAgentAndTellsTheLink() throws Exception {
        start(() -> {
            throw new IllegalStateException("broken");
        }).get();
        accepted.shutdownOutput();

        assertThat(new String(Channels.newInputStream(link).readAllBytes(), UTF_8))
                .contains("the agent exits thread=agent", "broken").endsWith("\0\1");
    }

    private Future<?> start(LongSupplier clock) {
        TimeSource time = new TimeSource() {
            @Override
            public long nanos() {
                return clock.getAsLong();
            }

            @Override
            public Cancellable after(Duration delay, Runnable action) {
                return () -> {};
            }
        };
        Map<String, String> environment = Map.of("GUARD_ROOT", folder.toString(), "POD_UID", "uid", "POD_NAME", "pod",
                "POD_NAMESPACE", "default", "GUARD_LEASE", "lease", "GUARD_LEASE_MILLIS", "15000",
                "KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "0");
        FutureTask<Boolean> session = new FutureTask<>(() -> {
            new AgentSession(accepted, environment, InstantSource.system()).run(Channels.newInputStream(accepted),
                    new PodLocks(), new SharedConnections(0), time);
            return true;
        });
        Thread.ofPlatform().daemon().start(session);
        return session;
    }

    private boolean isPodLocked() {
        try (FileChannel file = FileChannel.open(folder.resolve("agent/agent.lock"), StandardOpenOption.WRITE)) {
            return file.tryLock() == null;
        } catch (OverlappingFileLockException _) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
