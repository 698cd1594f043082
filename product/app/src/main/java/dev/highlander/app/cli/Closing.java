package dev.highlander.app.cli;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes resources in reverse order. If one fails to close, the others are still closed. */
public final class Closing implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Closing.class);

    // Guarded by this.
    private final Deque<Part> parts = new ArrayDeque<>();

    /** Creates an instance without resources. */
    public Closing() {}

    private record Part(String name, AutoCloseable closeable) {}

    /** Adds a resource, which is closed before those added earlier, and returns it. */
    public synchronized <T extends AutoCloseable> T add(String name, T part) {
        parts.push(new Part(name, part));
        return part;
    }

    @Override
    public synchronized void close() {
        while (!parts.isEmpty()) {
            Part part = parts.pop();
            try {
                part.closeable().close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Exception e) {
                log.warn("closing failed part={}", part.name(), e);
            }
        }
    }
}
