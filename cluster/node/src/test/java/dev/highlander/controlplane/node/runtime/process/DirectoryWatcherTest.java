package dev.highlander.controlplane.node.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.Watchable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryWatcherTest {
    @Test
    void requestsWaitForTheOneInProgress(@TempDir Path folder) throws Exception {
        SlowKey key = new SlowKey();
        try (DirectoryWatcher watcher = new DirectoryWatcher(folder.getFileSystem().newWatchService())) {
            Thread first = Thread.ofPlatform().daemon().start(() -> watcher.cancel(key));
            Awaitility.await().until(() -> key.cancellations.get() == 1);
            Thread second = Thread.ofPlatform().daemon().start(() -> watcher.cancel(key));

            Awaitility.await().until(() -> second.getState() == Thread.State.BLOCKED || key.cancellations.get() > 1);
            assertThat(key.cancellations).hasValue(1);

            key.release.complete(true);
            first.join();
            second.join();
            assertThat(key.cancellations).hasValue(2);
        }
    }

    /** Its cancellation lasts until it is released. */
    private static final class SlowKey implements WatchKey {
        final AtomicInteger cancellations = new AtomicInteger();
        final CompletableFuture<Boolean> release = new CompletableFuture<>();

        @Override
        public void cancel() {
            cancellations.incrementAndGet();
            release.join();
        }

        @Override
        public boolean isValid() {
            return true;
        }

        @Override
        public List<WatchEvent<?>> pollEvents() {
            return List.of();
        }

        @Override
        public boolean reset() {
            return true;
        }

        @Override
        public Watchable watchable() {
            return Path.of(".");
        }
    }
}
