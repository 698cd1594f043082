package dev.highlander.bench.load;

import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends requests at a fixed rate, whether or not earlier ones have been answered.
 *
 * <p>Each request takes an idle connection from a pool that is opened beforehand, so that TLS handshakes are not part of the load.
 * Latency counts from when a request was due, which avoids coordinated omission.
 */
public final class OpenLoop implements AutoCloseable {
    private final List<Connection> connections = new ArrayList<>();
    private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();
    private final TimeSource time;

    /** The outcome of a scheduled request. */
    public enum Outcome {
        /** The expected status, within the timeout. */
        SERVED,
        /** 429 with {@code Retry-After}, within the timeout. */
        REJECTED,
        /** A response after the timeout. */
        LATE,
        /** Any other response, or a broken connection. */
        FAILED,
        /** Not sent, because every connection was waiting for a response. */
        UNSENT
    }

    /** The outcomes of a run. Thread-safe. */
    public static final class Result {
        // Both guarded by this.
        private final Map<Outcome, Histogram> latencies = new EnumMap<>(Outcome.class);
        private Duration elapsed = Duration.ZERO;

        private synchronized void record(Outcome outcome, long nanos) {
            latencies(outcome).record(nanos);
        }

        private synchronized void end(Duration after) {
            elapsed = after;
        }

        /** The latencies of the requests with this outcome. */
        public synchronized Histogram latencies(Outcome outcome) {
            return latencies.computeIfAbsent(outcome, _ -> new Histogram());
        }

        /** How many requests had this outcome. */
        public long count(Outcome outcome) {
            return latencies(outcome).count();
        }

        /** From the first request to the last response. */
        public synchronized Duration elapsed() {
            return elapsed;
        }
    }

    private OpenLoop(TimeSource time) {
        this.time = time;
    }

    /**
     * Opens the connections.
     *
     * @throws LoadException if one cannot be opened
     */
    public static OpenLoop connect(Endpoint endpoint, int connections, TimeSource time) throws LoadException {
        OpenLoop loop = new OpenLoop(time);
        try {
            for (int i = 0; i < connections; i++) {
                Connection connection = Connection.open(endpoint);
                loop.connections.add(connection);
                // A server closes a connection that sends nothing at all much sooner than an idle one.
                connection.request().write("GET", "/livez");
                connection.exchange(BodySink.NOTHING);
                loop.idle.push(connection);
            }
            return loop;
        } catch (IOException e) {
            loop.close();
            throw new LoadException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Sends the requests and waits for all responses.
     *
     * @param script used by several threads at once
     * @param rate requests a second
     * @param timeout after which a response is of no use to its client
     */
    public Result run(Script script, double rate, int requests, Duration timeout)
            throws InterruptedException {
        Result result = new Result();
        long began = time.nanos();
        try (ExecutorService senders = Executors
                .newCachedThreadPool(Thread.ofPlatform().name("sender-", 0).daemon().factory())) {
            for (int i = 0; i < requests; i++) {
                long due = began + (long) (i * 1e9 / rate);
                sleepUntil(due);
                Connection connection = idle.poll();
                if (connection == null) {
                    result.record(Outcome.UNSENT, 0);
                } else {
                    senders.execute(() -> {
                        Outcome outcome = send(connection, script);
                        long latency = time.nanos() - due;
                        result.record(outcome != Outcome.FAILED && latency > timeout.toNanos() ? Outcome.LATE : outcome,
                                latency);
                    });
                }
            }
        }
        result.end(time.since(began));
        return result;
    }

    private void sleepUntil(long due) throws InterruptedException {
        for (long left = due - time.nanos(); left > 0; left = due - time.nanos()) {
            LockSupport.parkNanos(left);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private Outcome send(Connection connection, Script script) {
        try {
            script.next(connection.request());
            Connection.Head head = connection.begin();
            connection.body(head, BodySink.NOTHING);
            idle.push(connection);
            if (head.status() == script.expected()) {
                return Outcome.SERVED;
            }
            return head.status() == 429 && head.retryAfter() ? Outcome.REJECTED : Outcome.FAILED;
        } catch (IOException _) {
            connection.close();
            return Outcome.FAILED;
        }
    }

    /** Closes the connections. */
    @Override
    public void close() {
        connections.forEach(Connection::close);
    }
}
