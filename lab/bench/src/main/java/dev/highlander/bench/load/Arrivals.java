package dev.highlander.bench.load;

import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Counts the occurrences of a string in a watch stream, and records the time of the latest. */
public final class Arrivals implements AutoCloseable {
    private final Connection connection;
    private final TimeSource time;
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition news = lock.newCondition();
    // Both guarded by the lock.
    private int count;
    private long last;

    private Arrivals(Connection connection, TimeSource time) {
        this.connection = connection;
        this.time = time;
    }

    /**
     * Opens the watch.
     *
     * @param path the request path, with its query
     * @param text the ASCII string to count
     * @throws LoadException if the request fails
     */
    public static Arrivals open(Endpoint endpoint, String path, String text, TimeSource time) throws LoadException {
        try {
            Arrivals arrivals = new Arrivals(Connection.open(endpoint), time);
            arrivals.connection.request().write("GET", path);
            Connection.Head head = arrivals.connection.begin();
            if (head.status() != 200) {
                arrivals.connection.body(head, BodySink.NOTHING);
                arrivals.close();
                throw new LoadException("GET " + path + ": expected 200, found " + head.status() + ": "
                        + arrivals.connection.excerpt(), null);
            }
            arrivals.connection.timeout(Duration.ZERO);
            Thread.ofVirtual().name("arrivals").start(() -> arrivals.follow(head, text));
            return arrivals;
        } catch (IOException e) {
            throw new LoadException("GET " + path + ": " + e.getMessage(), e);
        }
    }

    /**
     * Waits until the string has occurred {@code wanted} times.
     *
     * @param timeout the timeout
     * @return the monotonic time of the latest occurrence
     * @throws LoadException on a timeout, or if the watch ends
     */
    public long await(int wanted, Duration timeout) throws LoadException, InterruptedException {
        lock.lockInterruptibly();
        try {
            long left = timeout.toNanos();
            while (count < wanted) {
                IOException failed = failure.get();
                if (failed != null || left <= 0) {
                    throw new LoadException("%s of %s watch events arrived within %s s%s".formatted(count, wanted,
                            timeout.toSeconds(), failed == null ? "" : ": " + failed.getMessage()), failed);
                }
                left = news.awaitNanos(left);
            }
            return last;
        } finally {
            lock.unlock();
        }
    }

    private void follow(Connection.Head head, String text) {
        try {
            connection.body(head, new Occurrences(text, this::seen));
            failure.set(new IOException("the server ended the watch"));
        } catch (IOException e) {
            failure.set(e);
        }
        wake();
    }

    private void seen(int number) {
        lock.lock();
        try {
            count = number;
            last = time.nanos();
            news.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void wake() {
        lock.lock();
        try {
            news.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
