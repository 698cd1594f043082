package dev.highlander.ownership.internal;

import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.time.TimeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Queues lease requests for a SQL database, so that callers never block. Requests that arrive while all connections are
 * busy are sent together in the next call.
 *
 * <p>One worker executes a whole batch, in consecutive calls of at most {@link #LARGEST_CALL} requests, so that the
 * batch's requests on one lease stay in order. Workers use platform threads, because a virtual thread reads its socket
 * through a poller thread, which adds two thread switches to each call.
 */
public final class LeaseQueue {
    /** Bounds how long the rows of one call stay locked: about 10 ms. */
    static final int LARGEST_CALL = 500;

    /** Executes requests on one connection, blocking. */
    public interface Caller {
        /** Returns the responses in the order of the requests. */
        List<LeaseAnswer> call(List<LeaseRequest> steps);
    }

    private final String store;
    private final TimeSource time;
    private final int limit;
    private final List<Worker> workers = new ArrayList<>();
    /** It may discard tasks after the queue is closed, because closing has already failed their requests. */
    private final ExecutorService threads = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS,
            new SynchronousQueue<>(), Thread.ofPlatform().daemon().name("lease-call-", 1).factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    private final ReentrantLock lock = new ReentrantLock();
    // Guarded by lock.
    private final ArrayDeque<Pending> waiting = new ArrayDeque<>();
    private int waitingSteps;
    private boolean closed;
    /** When the first call succeeded. A request that was queued before has waited for the first connection. */
    private volatile @Nullable Long connectedAt;

    /** A queue for up to {@code limit} steps; {@code store} begins its messages. */
    public LeaseQueue(String store, TimeSource time, int limit, List<? extends Caller> callers) {
        this.store = store;
        this.time = time;
        this.limit = limit;
        for (Caller caller : callers) {
            workers.add(new Worker(caller));
        }
    }

    /** Queues a batch, which fails if no worker takes it within {@code timeout} nanoseconds. */
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch, long timeout) {
        if (batch.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Pending pending = new Pending(List.copyOf(batch), time.nanos(), timeout, new CompletableFuture<>());
        Worker idle = null;
        lock.lock();
        try {
            if (closed) {
                return CompletableFuture.failedFuture(closed());
            }
            // A batch may be larger than the limit if nothing else waits: it has to go at some time.
            if (waitingSteps > 0 && waitingSteps + batch.size() > limit) {
                return CompletableFuture.failedFuture(new LeaseStoreException(store + ": " + waitingSteps
                        + " steps wait already, expected at most " + limit
                        + "; the database is too slow or unreachable"));
            }
            waiting.addLast(pending);
            waitingSteps += batch.size();
            for (Worker worker : workers) {
                if (!worker.running) {
                    worker.running = true;
                    idle = worker;
                    break;
                }
            }
        } finally {
            lock.unlock();
        }
        if (idle != null) {
            idle.start();
        }
        return pending.answers;
    }

    /** Fails the queued requests. Those already sent to the database complete normally. */
    public void close() {
        List<Pending> left;
        lock.lock();
        try {
            closed = true;
            left = List.copyOf(waiting);
            waiting.clear();
            waitingSteps = 0;
        } finally {
            lock.unlock();
        }
        threads.shutdown();
        left.forEach(pending -> pending.answers.completeExceptionally(closed()));
    }

    private LeaseStoreException closed() {
        return new LeaseStoreException(store + ": closed");
    }

    /** As many batches as fit one call, at least one if any waits; otherwise the worker is idle from now on. */
    private List<Pending> take(Worker worker) {
        List<Pending> taken = new ArrayList<>();
        lock.lock();
        try {
            int steps = 0;
            while (!waiting.isEmpty()
                    && (taken.isEmpty() || steps + waiting.getFirst().steps.size() <= LARGEST_CALL)) {
                Pending next = waiting.removeFirst();
                taken.add(next);
                steps += next.steps.size();
            }
            waitingSteps -= steps;
            worker.running = !taken.isEmpty();
        } finally {
            lock.unlock();
        }
        return taken;
    }

    private boolean isLate(Pending pending) {
        long earliest = time.nanos() - pending.timeout;
        Long connected = connectedAt;
        return pending.since - earliest < 0 && (connected == null || connected - earliest < 0);
    }

    private record Pending(List<LeaseRequest> steps, long since, long timeout,
            CompletableFuture<List<LeaseAnswer>> answers) {}

    /** One thread at a time, which has its caller to itself. */
    private final class Worker {
        private final Caller caller;
        /** Guarded by lock. */
        boolean running;

        Worker(Caller caller) {
            this.caller = caller;
        }

        void start() {
            try {
                threads.execute(this::run);
            } catch (OutOfMemoryError e) {
                // Taking everything makes this worker idle again.
                LeaseStoreException failure = new LeaseStoreException(store + ": " + e.getMessage(), e);
                for (List<Pending> taken = take(this); !taken.isEmpty(); taken = take(this)) {
                    taken.forEach(pending -> pending.answers.completeExceptionally(failure));
                }
            }
        }

        private void run() {
            for (List<Pending> taken = take(this); !taken.isEmpty(); taken = take(this)) {
                List<Pending> fresh = new ArrayList<>(taken.size());
                for (Pending pending : taken) {
                    if (!isLate(pending)) {
                        fresh.add(pending);
                    } else {
                        pending.answers.completeExceptionally(new LeaseStoreException(
                                store + ": waited for a connection for more than "
                                        + pending.timeout / 1_000_000 + " ms"));
                    }
                }
                if (!fresh.isEmpty()) {
                    carryOut(fresh);
                }
            }
        }

        private void carryOut(List<Pending> batches) {
            List<LeaseRequest> steps = batches.size() == 1
                    ? batches.getFirst().steps
                    : batches.stream().flatMap(pending -> pending.steps.stream()).toList();
            List<LeaseAnswer> answers = new ArrayList<>(steps.size());
            try {
                for (int from = 0; from < steps.size(); from += LARGEST_CALL) {
                    answers.addAll(caller.call(steps.subList(from, Math.min(steps.size(), from + LARGEST_CALL))));
                }
            } catch (RuntimeException | Error e) {
                // Errors too: a worker that died would count as running for ever.
                batches.forEach(pending -> pending.answers.completeExceptionally(e));
                return;
            }
            if (connectedAt == null) {
                connectedAt = time.nanos();
            }
            int from = 0;
            for (Pending pending : batches) {
                int to = from + pending.steps.size();
                pending.answers.complete(List.copyOf(answers.subList(from, to)));
                from = to;
            }
        }
    }
}
