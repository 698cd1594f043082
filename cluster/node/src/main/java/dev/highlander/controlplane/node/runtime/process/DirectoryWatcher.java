package dev.highlander.controlplane.node.runtime.process;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A {@link WatchService} that gets one request at a time. Thread-safe.
 *
 * <p>On Linux, each request holds a lock while it writes to a socket, which the service's thread can only drain once it has had that
 * lock. A few hundred requests at once, as when all workers stop, fill the socket and deadlock the service.
 */
final class DirectoryWatcher implements Closeable {
    private final WatchService service;

    DirectoryWatcher(WatchService service) {
        this.service = service;
    }

    /** Watches for files that are created or changed in a directory. */
    synchronized WatchKey register(Path directory) throws IOException {
        return directory.register(service, StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_MODIFY);
    }

    synchronized void cancel(WatchKey key) {
        key.cancel();
    }

    @Nullable
    WatchKey poll() {
        return service.poll();
    }

    @Nullable
    WatchKey poll(long timeout, TimeUnit unit) throws InterruptedException {
        return service.poll(timeout, unit);
    }

    @Override
    public void close() throws IOException {
        service.close();
    }
}
