package dev.highlander.bench.load;

import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A closed-loop load generator: each client sends its next request when the previous response arrives.
 *
 * <p>Each client has its own connection and platform thread. The results describe a fixed concurrency, not the latency
 * at a fixed arrival rate, which {@link OpenLoop} measures.
 */
public final class ClosedLoop implements AutoCloseable {
    private final List<Connection> connections;
    private final List<? extends Script> scripts;
    private final TimeSource time;

    private ClosedLoop(List<Connection> connections, List<? extends Script> scripts, TimeSource time) {
        this.connections = connections;
        this.scripts = scripts;
        this.time = time;
    }

    /**
     * Connects a client for each script.
     *
     * @throws LoadException if one can't connect
     */
    public static ClosedLoop connect(Endpoint endpoint, List<? extends Script> scripts, TimeSource time)
            throws LoadException {
        ClosedLoop loop = new ClosedLoop(new ArrayList<>(), scripts, time);
        try {
            for (int i = 0; i < scripts.size(); i++) {
                loop.connections.add(Connection.open(endpoint));
            }
            return loop;
        } catch (IOException e) {
            loop.close();
            throw new LoadException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Runs the clients until the time or request limit is reached. Requests in flight are completed and counted.
     *
     * @param longest the time limit
     * @param most the request limit for all clients together
     * @throws LoadException on an unexpected status or a broken connection
     */
    public Measured run(Duration longest, int most) throws LoadException, InterruptedException {
        RunState state = new RunState(longest.toNanos(), most, connections.size());
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < connections.size(); i++) {
            clients.add(new Client(connections.get(i), scripts.get(i), state));
        }
        List<Thread> threads = new ArrayList<>();
        for (Client client : clients) {
            threads.add(Thread.ofPlatform().name("client-" + threads.size()).daemon().start(client));
        }
        try {
            state.ready.await();
            long began = time.nanos();
            state.deadline = began + state.longest;
            state.go.countDown();
            for (Thread thread : threads) {
                thread.join();
            }
            Duration elapsed = time.since(began);
            LoadException failure = state.failure.get();
            if (failure != null) {
                throw failure;
            }
            Histogram all = new Histogram();
            clients.forEach(client -> all.add(client.latencies));
            return new Measured(all, elapsed);
        } catch (InterruptedException e) {
            close();
            throw e;
        }
    }

    /** The state that the clients of one run share. */
    private static final class RunState {
        final long longest;
        final AtomicInteger left;
        final CountDownLatch ready;
        final CountDownLatch go = new CountDownLatch(1);
        final AtomicReference<@Nullable LoadException> failure = new AtomicReference<>();
        /** Written before {@code go} opens, read after. */
        long deadline;

        RunState(long longest, int most, int clients) {
            this.longest = longest;
            this.left = new AtomicInteger(most);
            this.ready = new CountDownLatch(clients);
        }

        boolean mayGoOn(long now) {
            return now - deadline < 0 && failure.get() == null && left.getAndDecrement() > 0;
        }
    }

    private final class Client implements Runnable {
        final Connection connection;
        final Script script;
        final RunState state;
        final Histogram latencies = new Histogram();

        Client(Connection connection, Script script, RunState state) {
            this.connection = connection;
            this.script = script;
            this.state = state;
        }

        @Override
        public void run() {
            try {
                state.ready.countDown();
                state.go.await();
                ask();
            } catch (IOException | RuntimeException e) {
                state.failure.compareAndSet(null,
                        new LoadException(connection.request().line() + ": " + e.getMessage(), e));
            } catch (LoadException e) {
                state.failure.compareAndSet(null, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void ask() throws IOException, LoadException {
            RequestBuffer request = connection.request();
            int expected = script.expected();
            for (long now = time.nanos(); state.mayGoOn(now); now = time.nanos()) {
                script.next(request);
                long before = time.nanos();
                int status = connection.exchange(BodySink.NOTHING);
                latencies.record(time.nanos() - before);
                if (status != expected) {
                    throw new LoadException("%s: expected %s, found %s: %s".formatted(request.line(), expected, status,
                            connection.excerpt()), null);
                }
                script.answered(connection.start(), connection.startLength());
            }
        }
    }

    /** Closes the connections; a run in progress fails. */
    @Override
    public void close() {
        connections.forEach(Connection::close);
    }
}
