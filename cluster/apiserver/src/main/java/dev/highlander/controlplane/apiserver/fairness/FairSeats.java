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
 * A number of seats, given in turns to the clients that wait: round robin by client, first come first served within one. A client with a
 * thousand waiting requests delays another's one request by one turn. Thread-safe.
 *
 * <p>As in CoDel (RFC 8289), a burst is told from overload by delay: a client's line may be of any length until its first request has
 * waited for the burst time. Then it is cut to the queue limit, and stays limited until it has emptied.
 */
final class FairSeats {
    private final int seats;
    private final int queue;
    private final Duration burst;
    private final TimeSource time;
    // All guarded by this.
    private int free;
    private int waiting;
    /** Clients that wait, in the order of their turns; none without a request. */
    private final Map<String, Line> lines = new LinkedHashMap<>();

    /** A request that waits. */
    private static final class Ticket {
        final CountDownLatch called = new CountDownLatch(1);
        final long arrived;
        /** Final once the ticket has left its line. */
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
    private static final class Line {
        final Deque<Ticket> tickets = new ArrayDeque<>();
        boolean limited;
    }

    /**
     * Free seats.
     *
     * @param queue how many requests of one client may wait
     * @param burst for how long more than that may wait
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
        /** It has one, and must {@link #leave} it. */
        SEATED,
        /** The client has too many waiting already. */
        QUEUE_FULL,
        /** Its time was over. */
        TIME_OUT
    }

    /**
     * Waits for a seat.
     *
     * @param timeout how long at the most
     */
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

    /** Adds a ticket to its client's line, and rejects the newest ones that are over the limit. */
    private void join(String client, Ticket ticket) {
        Line line = lines.computeIfAbsent(client, _ -> new Line());
        line.tickets.add(ticket);
        waiting++;
        line.limited |= ticket.arrived - line.tickets.getFirst().arrived >= burst.toNanos();
        while (line.limited && line.tickets.size() > queue) {
            waiting--;
            line.tickets.removeLast().call(Outcome.QUEUE_FULL);
        }
        if (line.tickets.isEmpty()) {
            lines.remove(client);
        }
    }

    /** Gives a seat back: to the first request of the client whose turn it is, if any waits. */
    synchronized void leave() {
        Map.@Nullable Entry<String, Line> next = lines.isEmpty() ? null : lines.entrySet().iterator().next();
        if (next == null) {
            free++;
            return;
        }
        Ticket ticket = next.getValue().tickets.remove();
        // To the end of the round.
        lines.remove(next.getKey());
        if (!next.getValue().tickets.isEmpty()) {
            lines.put(next.getKey(), next.getValue());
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

    /** Takes a request out of its line, unless it has been called meanwhile. */
    private synchronized void withdraw(String client, Ticket ticket) {
        Line line = lines.get(client);
        if (line != null && line.tickets.remove(ticket)) {
            waiting--;
            if (line.tickets.isEmpty()) {
                lines.remove(client);
            }
        }
    }
}
