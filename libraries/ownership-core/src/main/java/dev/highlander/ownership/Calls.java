package dev.highlander.ownership;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the requests that an elector has sent to the store and that have no response yet.
 *
 * <p>The elector waits for one request at a time, with a timeout. The last few requests that timed out are remembered
 * too, because a late response is still valid when counted from the time of sending. A duplicate response is ignored.
 */
final class Calls {
    private static final int REMEMBERED = 8;
    private static final long NONE = -1;

    private final ArrayDeque<Call> unheard = new ArrayDeque<>(REMEMBERED);
    private long lastNumber;
    private long awaited = NONE;
    private long awaitedUntil;

    /** A request, and the time just before it was sent. */
    record Call(long number, LeaseRequest request, long sent) {}

    /** Records a request whose response the elector does not wait for, and returns its number. */
    long send(LeaseRequest request, long now) {
        if (unheard.size() == REMEMBERED) {
            unheard.removeFirst();
        }
        unheard.addLast(new Call(++lastNumber, request, now));
        return lastNumber;
    }

    /** Records a request that times out at {@code until}, and returns its number. */
    long await(LeaseRequest request, long now, long until) {
        awaited = send(request, now);
        awaitedUntil = until;
        return awaited;
    }

    /** The request with this number, if its outcome was not reported before. */
    @Nullable
    Call take(long number) {
        for (Iterator<Call> each = unheard.iterator(); each.hasNext();) {
            Call call = each.next();
            if (call.number() == number) {
                each.remove();
                return call;
            }
        }
        return null;
    }

    boolean isAwaiting() {
        return awaited != NONE;
    }

    boolean isAwaited(long number) {
        return awaited == number;
    }

    boolean isOverdue(long now) {
        return awaited != NONE && now >= awaitedUntil;
    }

    /** When the awaited answer is overdue. */
    long overdueAt() {
        if (awaited == NONE) {
            throw new NoSuchElementException("no answer is awaited");
        }
        return awaitedUntil;
    }

    /** Stops waiting for the current request. A late response is still recognized. */
    void giveUp() {
        awaited = NONE;
    }
}
