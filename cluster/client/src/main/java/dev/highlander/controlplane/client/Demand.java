package dev.highlander.controlplane.client;

import dev.highlander.controlplane.apiserver.http.TooSlowException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;

/**
 * Backpressure for a streamed response: counts the chunks that the reader has requested, and blocks the writer at zero.
 */
final class Demand {
    // Guarded by this.
    private long wanted;
    private boolean over;

    Demand(long wanted) {
        this.wanted = wanted;
    }

    /** Requests one more chunk. */
    synchronized void more() {
        wanted++;
        notifyAll();
    }

    /** Cancels all demand and wakes the writer. */
    synchronized void end() {
        over = true;
        notifyAll();
    }

    synchronized boolean ended() {
        return over;
    }

    /**
     * Waits until the reader has requested a chunk, and decrements the demand.
     *
     * @throws EOFException if the reader has cancelled
     * @throws TooSlowException if the reader requested nothing within the limit
     */
    synchronized void take(Duration limit) throws IOException {
        long end = System.nanoTime() + limit.toNanos();
        while (wanted == 0 && !over) {
            long left = Duration.ofNanos(end - System.nanoTime()).toMillis();
            if (left <= 0) {
                throw new TooSlowException("the reader took nothing for " + limit.toMillis() + " ms");
            }
            try {
                wait(left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for the reader");
            }
        }
        if (over) {
            throw new EOFException("the reader has gone");
        }
        wanted--;
    }
}
