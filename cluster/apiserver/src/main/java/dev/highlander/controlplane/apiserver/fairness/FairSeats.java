package dev.highlander.controlplane.apiserver.fairness;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A concurrency limit with fair queuing. As in Kubernetes' API Priority and Fairness, a running request occupies a
 * seat. Seats go to clients round-robin, and within a client in FIFO order, so a client with a thousand queued requests
 * delays another by only one turn. Thread-safe.
 *
 * <p>As in CoDel (RFC 8289), delay distinguishes a burst from overload. A client's queue is unbounded until its oldest
 * request has waited for the burst time. It is then cut to the queue limit, and stays limited until it is empty.
 */
final class FairSeats {
    private final int seats;
    private final int queue;
    private final Duration burst;
    private final TimeSource time;
    // All guarded by this.
    private int free;
    private int waiting;
    /** The non-empty queues by client, in round-robin order. */
    private final Map<String, ClientQueue> queues = new LinkedHashMap<>();

    /** A queued request. */
    private static final class Ticket {
        final CountDownLatch called = new CountDownLatch(1);
        final long arrived;
        /** Final once the ticket has left its queue. */
        volatile Outcome outcome = Outcome.TIME_OUT;

        Ticket(long arrived) {
            this.arrived = arrived;
        }

        void call(Outcome decided) {
            outcome = decided;
            called.countDown();
        }
    }

    /** The waiting requests of one client. */
    private static final class ClientQueue {
        final Deque<Ticket> tickets = new ArrayDeque<>();
        boolean limited;
    }

    /**
     * Starts with all seats free.
     *
     * @param queue the queue limit per client
     * @param burst how long a client may exceed that limit
     */
    FairSeats(int seats, int queue, Duration burst, TimeSource time) {
        this.seats = seats;
        this.free = seats;
        this.queue = queue;
        this.burst = burst;
        this.time = time;
    }

    /** How a request for a seat ended. */
    enum Outcome {
        /** The request has a seat, and must release it with {@link #leave}. */
        SEATED,
        /** The client's queue is full. */
        QUEUE_FULL,
        /** No seat became free within the timeout. */
        TIME_OUT
    }

    /** Waits for a seat. */
    Outcome take(String client, Duration timeout) throws InterruptedException {
        Ticket ticket;
        synchronized (this) {
            if (free > 0) {
                free--;
                return Outcome.SEATED;
            }
            ticket = new Ticket(time.nanos());
            join(client, ticket);
        }
        try {
            if (!ticket.called.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                withdraw(client, ticket);
            }
            return ticket.outcome;
        } catch (InterruptedException e) {
            withdraw(client, ticket);
            if (ticket.outcome == Outcome.SEATED) {
                leave();
            }
            throw e;
        }
    }

    /** Queues a ticket, and rejects the client's newest tickets beyond the limit. */
    private void join(String client, Ticket ticket) {
        ClientQueue line = queues.computeIfAbsent(client, _ -> new ClientQueue());
        line.tickets.add(ticket);
        waiting++;
        line.limited |= ticket.arrived - line.tickets.getFirst().arrived >= burst.toNanos();
        while (line.limited && line.tickets.size() > queue) {
            waiting--;
            line.tickets.removeLast().call(Outcome.QUEUE_FULL);
        }
        if (line.tickets.isEmpty()) {
            queues.remove(client);
        }
    }

    /** Releases a seat to the next client's oldest request, if there is one. */
    synchronized void leave() {
        Map.@Nullable Entry<String, ClientQueue> next = queues.isEmpty() ? null : queues.entrySet().iterator().next();
        if (next == null) {
            free++;
            return;
        }
        Ticket ticket = next.getValue().tickets.remove();
        // Move the client to the end of the round-robin order.
        queues.remove(next.getKey());
        if (!next.getValue().tickets.isEmpty()) {
            queues.put(next.getKey(), next.getValue());
        }
        waiting--;
        ticket.call(Outcome.SEATED);
    }

    /** How many requests wait. */
    synchronized int waiting() {
        return waiting;
    }

    /** How many requests have a seat or wait for one. */
    synchronized int demand() {
        return seats - free + waiting;
    }

    /** Removes a request from its queue, unless it has already been admitted or rejected. */
    private synchronized void withdraw(String client, Ticket ticket) {
        ClientQueue line = queues.get(client);
        if (line != null && line.tickets.remove(ticket)) {
            waiting--;
            if (line.tickets.isEmpty()) {
                queues.remove(client);
            }
        }
    }
}
