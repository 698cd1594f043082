package dev.highlander.controlplane.apiserver.fairness;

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
 */
final class FairSeats {
    private final int queue;
    // All guarded by this.
    private int free;
    private int waiting;
    /** Clients that wait, in the order of their turns; none without a request. */
    private final Map<String, Deque<Ticket>> lines = new LinkedHashMap<>();

    /** A request that waits. */
    private static final class Ticket {
        final CountDownLatch called = new CountDownLatch(1);
    }

    /**
     * Free seats.
     *
     * @param queue how many requests of one client may wait
     */
    FairSeats(int seats, int queue) {
        this.free = seats;
        this.queue = queue;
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
     * @param patience how long at the most
     */
    Outcome take(String client, Duration patience) throws InterruptedException {
        Ticket ticket = new Ticket();
        synchronized (this) {
            if (free > 0) {
                free--;
                return Outcome.SEATED;
            }
            Deque<Ticket> line = lines.get(client);
            if ((line == null ? 0 : line.size()) >= queue) {
                return Outcome.QUEUE_FULL;
            }
            lines.computeIfAbsent(client, _ -> new ArrayDeque<>()).add(ticket);
            waiting++;
        }
        try {
            return ticket.called.await(patience.toNanos(), TimeUnit.NANOSECONDS) || !withdraw(client, ticket)
                    ? Outcome.SEATED
                    : Outcome.TIME_OUT;
        } catch (InterruptedException e) {
            if (!withdraw(client, ticket)) {
                leave();
            }
            throw e;
        }
    }

    /** Gives a seat back: to the first request of the client whose turn it is, if any waits. */
    synchronized void leave() {
        Map.@Nullable Entry<String, Deque<Ticket>> next = lines.isEmpty() ? null : lines.entrySet().iterator().next();
        if (next == null) {
            free++;
            return;
        }
        Ticket ticket = next.getValue().remove();
        // To the end of the round.
        lines.remove(next.getKey());
        if (!next.getValue().isEmpty()) {
            lines.put(next.getKey(), next.getValue());
        }
        waiting--;
        ticket.called.countDown();
    }

    /** How many requests wait. */
    synchronized int waiting() {
        return waiting;
    }

    /** Whether the request still waited, and does no more; if not, it has a seat. */
    private synchronized boolean withdraw(String client, Ticket ticket) {
        Deque<Ticket> line = lines.get(client);
        if (line == null || !line.remove(ticket)) {
            return false;
        }
        waiting--;
        if (line.isEmpty()) {
            lines.remove(client);
        }
        return true;
    }
}
